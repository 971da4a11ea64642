package recovery

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// FailureModes names a section of etcd's guide to the failures that it tolerates.
func FailureModes(section string) harness.Source {
	return harness.Source{Document: "etcd operations guide: failure modes", Section: section}
}

// ClearPartition repairs the network and leaves etcd alone: members that were cut off catch up by themselves.
type ClearPartition struct {
	Minority []string // hosts partitioned from the majority; empty if no side has a majority
}

// Steps find out which members have no leader, and repair their network.
func (p ClearPartition) Steps(hosts []string) ([]harness.Step, error) {
	if len(hosts) < 3 {
		return nil, fmt.Errorf("a partition into a majority and a minority requires at least 3 members, not %d", len(hosts))
	}
	from := FailureModes("majority failure")
	cut := harness.Everyone
	var steps []harness.Step
	if len(p.Minority) > 0 {
		others, err := majorityWithout(hosts, p.Minority...)
		if err != nil {
			return nil, err
		}
		from = FailureModes("network partition")
		cut = harness.Hosts(p.Minority...)
		steps = append(steps, majorityServes(others, from))
	}
	return append(steps,
		harness.Step{Name: "find the members that run without a leader", From: from, On: cut, AtOnce: true, Await: true,
			Do: harness.Script(`status=$({{etcdctl name}} endpoint status) && echo "$status" &&
case "$status" in *"no leader"*) ;; *) echo "{{name}} has a leader"; exit 1 ;; esac`),
			Why: "running members still have their data, so none has to be replaced or restored"},
		harness.Step{Name: "repair the network", From: from, On: cut, AtOnce: true, Do: harness.Heal{}},
		allHealthy(hosts, from),
	), nil
}

func majorityServes(hosts []string, from harness.Source) harness.Step {
	return harness.Step{Name: "wait until " + strings.Join(hosts, ", ") + " serve", From: from, On: harness.Hosts(hosts[0]), Await: true, Do: healthy(hosts...)}
}

// AfterPowerCut powers all hosts on, and replaces the member whose write-ahead log is corrupt.
type AfterPowerCut struct{ Damaged string }

// Steps touch the damaged member only when the others serve without it.
func (p AfterPowerCut) Steps(hosts []string) ([]harness.Step, error) {
	others, err := majorityWithout(hosts, p.Damaged)
	if err != nil {
		return nil, err
	}
	from := FailureModes("majority failure")
	return append([]harness.Step{
		{Name: "power every host on", From: from, On: harness.Everyone, AtOnce: true, Do: harness.PowerOn{}},
		majorityServes(others, from),
	}, replaceInPlace(p.Damaged, others, hosts)...), nil
}
