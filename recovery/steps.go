package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// These scripts can be repeated, like the commands that they simulate, so an interrupted procedure can be rerun.
const (
	// stopEtcd simulates systemctl stop, docker stop, kill, and mv_static_pods in OpenShift's etcd-common-tools.
	stopEtcd = "if test -e " + harness.ManifestPath + "; then " + parkEtcd + "; fi"
	// moveDataAside keeps the data under a new name each time, as Restore in K3s's pkg/etcd/etcd.go does.
	moveDataAside = harness.Script("if test -e " + harness.DataDir + "; then mv " + harness.DataDir + ` "$(mktemp -d -p /var/lib etcd-old-XXXXXX)"; fi`)
)

// majorityWithout returns the other hosts, or an error if they have no quorum.
func majorityWithout(hosts []string, these ...string) ([]string, error) {
	for _, h := range these {
		if !slices.Contains(hosts, h) {
			return nil, fmt.Errorf("%s is not one of the hosts %v", h, hosts)
		}
	}
	others := without(hosts, these...)
	if len(others) <= len(hosts)/2 {
		return nil, fmt.Errorf("%d of %d members are not a majority: the procedure requires at least %d members", len(others), len(hosts), 2*len(these)+1)
	}
	return others, nil
}

// stop stops etcd on some hosts. where names them in the steps.
func stop(on harness.Selector, where string, from harness.Source) []harness.Step {
	return []harness.Step{
		{Name: "stop etcd on " + where, From: from, On: on, AtOnce: true, Do: stopEtcd},
		{Name: "wait until etcd has stopped on " + where, From: from, On: on, Await: true, Do: etcdIsStopped},
	}
}

// findMember returns a step that records a host's member ID for later steps.
func findMember(host, fact string, on harness.Selector, from harness.Source) harness.Step {
	return harness.Step{Name: "find the member on " + host, From: from, On: on, Do: harness.Script("{{etcdctl name}} member list"),
		Learns: []harness.Fact{{Name: fact, Pattern: `(?m)^([0-9a-f]+), \w+, ` + host + `, `}}}
}

func allHealthy(hosts []string, from harness.Source) harness.Step {
	return harness.Step{Name: "wait until every member is healthy", From: from, On: harness.Hosts(hosts[0]), Await: true, Do: healthy(hosts...)}
}

// growFrom adds the other hosts to a single-member cluster as learners, one at a time, with the given flag overrides.
func growFrom(first string, hosts []string, from harness.Source, flags ...string) (steps []harness.Step) {
	members := []string{first}
	for _, h := range without(hosts, first) {
		members = append(members, h)
		steps = append(steps, join{host: h, through: first, members: members, learner: true, from: from, flags: flags}.steps()...)
	}
	return steps
}
