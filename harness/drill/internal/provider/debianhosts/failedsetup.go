package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	missingSecret = lazyregexp.New(`(?i)/secrets/[\w./-]+'?: no such file`)
	failedStatus  = lazyregexp.New(` ; code=\w+ ; status=[1-9]`)
	hostWord      = lazyregexp.New(`[\w.-]+`)
	// enablesAuth matches the call in etcdctl, in etcd's HTTP API and in its client libraries.
	enablesAuth = lazyregexp.New(`(?i)auth[\W_]*enable|enable[\W_]*auth`)
)

// missingSetup has etcd's errors for a user, a role or a key that does not exist. An incomplete setup explains no other failure.
var missingSetup = []string{
	rpctypes.ErrUserNotFound.Error(), rpctypes.ErrRootUserNotExist.Error(), rpctypes.ErrAuthFailed.Error(), rpctypes.ErrAuthNotEnabled.Error(),
	rpctypes.ErrRoleNotFound.Error(), rpctypes.ErrRootRoleNotExist.Error(), rpctypes.ErrRoleNotGranted.Error(), rpctypes.ErrPermissionDenied.Error(),
	rpctypes.ErrKeyNotFound.Error(),
}

const sayWhetherAuth = "Set `auth` in cluster.yaml to what your etcd has: none, password or certificate."

// onlyNotifies reports whether a member's setup does not depend on a server: its files name that server only in calls that ignore
// a failure and the response, and none enables authentication. A step that did not run cannot be observed, and an image's
// entrypoint is not among the files.
func onlyNotifies(m layout.Member, server string) bool {
	isNamed := false
	for _, f := range m.Files {
		text := string(f.Content)
		if enablesAuth.MatchString(text) {
			return false
		}
		if !strings.Contains(text, server) {
			continue
		}
		calls := shellscan.Calls(text)
		for i, c := range calls {
			if !strings.Contains(c.Text, server) {
				continue
			}
			isNamed = true
			guardsMore := i+1 < len(calls) && calls[i+1].Ignored // as in A && B || true
			if !c.Ignored || guardsMore || !c.DiscardsResponse() {
				return false
			}
		}
	}
	return isNamed && m.Container == nil
}

// recordFailedSetup records whether the first start went on after a step that cannot work in a drill, as a script without `set -e` does.
// That can explain a missing user, role or key. If authentication is off, it can also hide a runbook's missing password.
func (p *Provider) recordFailedSetup(ctx context.Context, h harness.Host, mayLackAuth bool) error {
	attempts, err := output(ctx, h, "/bin/cat", realhost.UnreachedLog)
	if err != nil {
		return fmt.Errorf("list the failed connections of the first start: %w", err)
	}

	m := p.layoutOf(h.Name())
	failure := ""
	matters := true
	if servers := p.missingServers(m, attempts); len(servers) > 0 {
		at := slices.IndexFunc(servers, func(server string) bool { return !onlyNotifies(m, server) })
		matters = at >= 0
		failure = "could not reach " + servers[max(at, 0)]
	} else if message := missingSecretError(ctx, h, m); message != "" {
		failure = fmt.Sprintf("printed the error %q", p.site.Recorder.Output.Text(message))
	}

	problem := fmt.Sprintf("the %s on %s %s at its first start", p.setupProgram(), m.Hostname, failure)
	switch {
	case failure != "" && mayLackAuth && matters:
		p.recordIncompleteSetup(problem+", and left authentication off", missingSetup...)
		p.site.Recorder.AddNote("", "", sayWhetherAuth)
	case failure != "":
		p.site.Recorder.Say(harness.WarningEvent, "", "%s", problem)
		p.site.Recorder.AddLimitation(harness.Limitation{Reason: problem, Terms: missingSetup})
		p.assumeOfSetup("a complete setup by the " + p.setupProgram() + ", although it " + failure)
	case ignoresFailureAfterStart(ctx, h, m): // the unit declares the step optional
		p.site.Recorder.Say(harness.WarningEvent, "", "the first start on %s had a failed ExecStartPost=", m.Hostname)
		p.assumeOfSetup("no harm from a failed ExecStartPost= at the first start")
	}
	return nil
}

// ignoresFailureAfterStart reports whether systemd has recorded a failure for a line such as ExecStartPost=-/opt/setup.
func ignoresFailureAfterStart(ctx context.Context, h harness.Host, m layout.Member) bool {
	if m.Container != nil {
		return false
	}
	commands, err := output(ctx, h, "/usr/bin/systemctl", "show", "--property=ExecStartPost", "--", m.Unit)
	return err == nil && failedStatus.MatchString(commands)
}

// recordUnusedAccounts records whether a first start that left authentication off has created users. They have no other
// purpose, so the setup has stopped halfway.
func (p *Provider) recordUnusedAccounts(ctx context.Context, h harness.Host) error {
	ctx, cancel := context.WithTimeout(ctx, p.site.Limit(30*time.Second))
	defer cancel()
	to, err := client.New([]string{h.ClientAddress()}, p.site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer to.Close()

	users, err := to.UserList(ctx)
	if err != nil {
		return fmt.Errorf("list the users of the first start: %w", err)
	}
	if len(users.Users) > 0 {
		p.recordIncompleteSetup("the "+p.setupProgram()+" created users at its first start, but left authentication off", missingSetup...)
		p.site.Recorder.AddNote("", "", sayWhetherAuth)
	}
	return nil
}

// missingServers returns the names and addresses in a host's realhost.UnreachedLog that its setup may need. It ignores
// other services, such as dockerd, and the members, for which both etcd and its scripts wait.
func (p *Provider) missingServers(m layout.Member, attempts string) (servers []string) {
	own := append([]string{"localhost"}, p.site.Hosts.Addresses()...)
	for _, host := range p.layout.Hosts() {
		own = append(own, host.Names()...)
		for _, flag := range host.Flags {
			if _, urls, found := strings.Cut(flag, "://"); found {
				own = append(own, hostWord.FindAllString(urls, -1)...)
			}
		}
	}

	for line := range strings.Lines(attempts) {
		target, service, _ := strings.Cut(strings.TrimSpace(line), " ")
		isOwn := slices.ContainsFunc(own, func(name string) bool { return strings.EqualFold(name, target) })
		if !isOwn && (service == "" || service == m.Unit) && !slices.Contains(servers, target) {
			servers = append(servers, target)
		}
	}
	return servers
}

// missingSecretError returns the error about a missing secret in the log of etcd's container, or "". The agent cannot observe
// a failure to open a file.
func missingSecretError(ctx context.Context, h harness.Host, m layout.Member) string {
	if m.Container == nil {
		return ""
	}
	// Not every logging driver can be read. The result still lists a complete setup as an assumption.
	log, _ := output(ctx, h, "/bin/sh", "-c", dockerProgram+` logs -- "$0" 2>&1`, m.Container.RunningName())
	return missingSecret.FindString(log) // the rest of the line may have a secret
}
