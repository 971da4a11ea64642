package command

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Host returns the host of a call, or "" if its operation takes none or several.
func Host(c bastion.Call) string {
	if step, ok := realstep.Of(c); ok {
		return step.Host
	}
	if operation.Of(c.Verb).Hosts() != 1 {
		return ""
	}
	return c.Args[0]
}

// Completes reports whether a call comes from shell completion. Only List qualifies, so that no other call can pass as not
// typed by a user.
func Completes(c bastion.Call) bool { return c.By == bastion.ByCompletion && c.Verb == bastion.List }

// Typed returns a call as a command line.
func Typed(c bastion.Call) string {
	if step, ok := realstep.Of(c); ok {
		return step.Command
	}
	op := operation.Of(c.Verb)
	var args []string
	for _, arg := range c.Args {
		args = append(args, words.Quote(arg))
	}
	if op.Typed != "" {
		return op.Fill(op.Typed, args)
	}
	return strings.Join(append([]string{"firedrill", op.Command}, args...), " ")
}

// maxSummary is the length of a call on a line of the timeline, in runes.
const maxSummary = 100

// Summary returns a call as a line of the timeline shows it.
func Summary(c bastion.Call) string {
	op := operation.Of(c.Verb)
	args := c.Args
	if op.Effect == operation.RunsCommand {
		args = slices.DeleteFunc(slices.Clone(args), isCertificate)
	}
	line := strings.TrimPrefix(strings.TrimPrefix(Typed(c), "firedrill "), "host ")
	if op.Summary != "" {
		line = op.Fill(op.Summary, args)
	}
	if step, ok := realstep.Of(c); ok {
		line = cmp.Or(step.Title, shortened(slices.DeleteFunc(strings.Fields(step.Command), isCertificate)))
	}
	return words.Clip(strings.Join(strings.Fields(line), " "), maxSummary)
}

// shortened joins the words of a command. If it is too long for a summary, it omits leading wrappers such as env and timeout.
func shortened(argv []string) string {
	line := strings.Join(argv, " ")
	for utf8.RuneCountInString(line) > maxSummary {
		w, wraps := shellscan.Unwrap(argv)
		if !wraps || len(w.Argv) == 0 || w.Host != "" || w.Container != "" {
			break
		}
		argv = w.Argv
		line = "… " + strings.Join(argv, " ")
	}
	return line
}

// isCertificate reports whether a word is one of etcdctl's flags for TLS. They are long, and the same in every call.
func isCertificate(word string) bool {
	name, _, ok := strings.Cut(word, "=")
	return ok && slices.Contains([]string{"--cacert", "--cert", "--key"}, name)
}
