package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// unavailable matches the errors of a command that needs a server or a secret which the hosts lack.
	unavailable = lazyregexp.New(`(?i)(could not|unable to) resolve host|bad address|temporary failure in name resolution|` +
		`name or service not known|dial tcp: lookup|network (is )?unreachable|no route to host|could not connect to the endpoint|` +
		`curl: \((7|28)\)|/secrets/[\w./-]+'?: no such file`)
	// aboutEtcd matches etcd's own log lines in their three formats, and the errors of a command that waits for a member.
	aboutEtcd = lazyregexp.New(`^\{"level":|^\S+ \S+ [A-Z] \| |^\S+\t[a-z]+\t|\b(2379|2380|localhost|127\.0\.0\.1)\b`)
	hostWord  = lazyregexp.New(`[\w.-]+`)
)

// recordFailedSetup records whether an entrypoint went on after a step that cannot work in a drill, as a script without `set -e` does.
// Only the container's log shows that.
func (p *Provider) recordFailedSetup(ctx context.Context, h harness.Host) {
	m := p.layoutOf(h.Name())
	log, err := output(ctx, h, "/bin/sh", "-c", dockerProgram+` logs -- "$0" 2>&1`, m.Container.RunningName())
	if err != nil {
		return // not every logging driver can be read; the result still lists a complete setup as an assumption
	}

	var ownNames []string
	for _, host := range p.layout.Hosts() {
		ownNames = append(ownNames, host.Names()...)
	}
	isOwn := func(word string) bool { return slices.Contains(ownNames, word) }
	for line := range strings.Lines(log) {
		message := unavailable.FindString(line) // the rest of the line may have a secret
		if message == "" || aboutEtcd.MatchString(line) || slices.ContainsFunc(hostWord.FindAllString(line, -1), isOwn) {
			continue
		}
		const problem = "the entrypoint on %s printed the error %q at its first start, and left authentication off"
		p.recordIncompleteSetup(fmt.Sprintf(problem, m.Hostname, message))
		return
	}
}
