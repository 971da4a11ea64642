package runbook

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var (
	codeWord    = lazyregexp.New(`[\w-]+`)
	becomesRoot = lazyregexp.New(`\bsudo\b|--become\b|become["']?\s*[:=]\s*["']?(?i:true|yes)`)
)

// Obstacles returns what the runbook needs on the nodes, and cluster.yaml says that they lack. A drill passes anyway, because
// its hosts have all of it.
func (c Compared) Obstacles(cluster *layout.Cluster) (obstacles []string) {
	add := func(program, key string, hosts []string) {
		obstacles = append(obstacles, fmt.Sprintf("cannot use %s on %s (system.%s in cluster.yaml)", program, words.And(hosts), key))
	}

	hosts := cluster.MembersWhere(func(s layout.System) bool { return s.Sudo.Fails() })
	if len(hosts) > 0 && c.needsSudo() {
		add("sudo", "sudo", hosts)
	}
	for _, program := range slices.Concat(layout.RequiredPrograms, layout.PodPrograms) {
		if hosts := cluster.MembersWithout(program); len(hosts) > 0 && c.needsOnNodes(program, cluster) {
			add(program, "missing", hosts)
		}
	}
	return obstacles
}

func (c Compared) needsSudo() bool {
	_, isPlaybook := c.runbook.Kind.(*Playbook)
	return becomesRoot.MatchString(strings.Join(c.code, "\n")) || (isPlaybook && slices.Contains(c.runbook.Options.Args, "-b"))
}

// needsOnNodes reports whether the runbook names a program, unless all its calls are optional or on the workstation.
func (c Compared) needsOnNodes(program string, cluster *layout.Cluster) bool {
	r := *c.runbook
	if starter.IsGenerated(r.Source) {
		return slices.Contains(layout.RequiredPrograms, program)
	}
	startsOnNodes := r.Options.On != "" && r.Options.On != page.Workstation
	if startsOnNodes && shellscan.Interpreter(r.Source) == program {
		return true
	}
	if !slices.Contains(codeWord.FindAllString(strings.Join(c.code, "\n"), -1), program) {
		return false
	}
	if r.locate(cluster) != nil || r.Kind.read(&r, cluster) != nil {
		return true
	}

	found := slices.DeleteFunc(r.Calls(cluster).Calls, func(call calls.Call) bool { return call.Program() != program })
	return len(found) == 0 || slices.ContainsFunc(found, func(call calls.Call) bool { return call.OnHost && !call.Guarded && !call.Ignored })
}
