package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	missingSecret = lazyregexp.New(`(?i)/secrets/[\w./-]+'?: no such file`)
	hostWord      = lazyregexp.New(`[\w.-]+`)
)

// recordFailedSetup records whether the first start went on after a step that cannot work in a drill, as a script without `set -e` does.
func (p *Provider) recordFailedSetup(ctx context.Context, h harness.Host) error {
	attempts, err := output(ctx, h, "/bin/cat", realhost.UnreachedLog)
	if err != nil {
		return fmt.Errorf("list the failed connections of the first start: %w", err)
	}

	const problem = "the %s on %s %s at its first start, and left authentication off"
	m := p.layoutOf(h.Name())
	if server := p.missingServer(m, attempts); server != "" {
		p.recordIncompleteSetup(fmt.Sprintf(problem, p.setupProgram(), m.Hostname, "could not reach "+server))
	} else if message := missingSecretError(ctx, h, m); message != "" {
		p.recordIncompleteSetup(fmt.Sprintf(problem, p.setupProgram(), m.Hostname, fmt.Sprintf("printed the error %q", message)))
	}
	return nil
}

// missingServer returns the first name or address in a host's realhost.UnreachedLog that its setup may need, or "". It ignores
// other services, such as dockerd, and the members, for which both etcd and its scripts wait.
func (p *Provider) missingServer(m layout.Member, attempts string) string {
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
		if !isOwn && (service == "" || service == m.Unit) {
			return target
		}
	}
	return ""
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
