package appcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Shell runs a user's command. A command that exceeds the limit is stopped, with the status exitTimedOut. An error means that
// the result is unknown.
type Shell func(ctx context.Context, command string, limit time.Duration) (harness.Output, error)

// Exit statuses of timeout(1) and sh(1).
const (
	exitTimedOut      = 124
	exitNotExecutable = 126
	exitNotFound      = 127
)

// answerTimeout is how long a host may take to report the end of a command.
const answerTimeout = 10 * time.Second

// ShellOn returns root's shell on a host. It looks the host up for each command, because a new machine may have taken its name.
func ShellOn(hosts *site.Hosts, name string) Shell {
	return func(ctx context.Context, command string, limit time.Duration) (harness.Output, error) {
		ctx, cancel := context.WithTimeout(ctx, limit+answerTimeout)
		defer cancel()
		all := hosts.WithOthers()
		at := slices.IndexFunc(all, func(h harness.Host) bool { return h.Name() == hosts.InPlaceOf(name) })
		if at < 0 || hosts.IsCutOff(all[at]) {
			return harness.Output{}, harness.ErrHostGone
		}
		return all[at].Run(ctx, limited(command, limit))
	}
}

// limited returns a script that runs a command with a time limit.
func limited(command string, limit time.Duration) string {
	return fmt.Sprintf("/usr/bin/timeout --kill-after=1 %.0f /bin/sh -c %s", limit.Seconds(), words.SingleQuote(command))
}

// hostProblem describes an error of a Shell.
func hostProblem(host string, err error) string {
	switch {
	case errors.Is(err, harness.ErrHostGone):
		return "its host " + host + " is lost"
	case errors.Is(err, harness.ErrHostOff):
		return "its host " + host + " is powered off"
	}
	return fmt.Sprintf("its host %s does not respond: %v", host, err)
}
