package recovery

import (
	"context"
	"errors"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// StepsOnRealHosts returns the same steps as Steps, because they use only etcdctl.
func (p ClearPartition) StepsOnRealHosts(hosts []string) ([]harness.Step, error) {
	return p.Steps(hosts)
}

// StepsOnRealHosts adapts Steps to system containers (--cluster), where the supervisor, the paths and the member names come
// from the user's cluster.
func (p AfterPowerCut) StepsOnRealHosts(hosts []string) ([]harness.Step, error) {
	steps, err := p.Steps(hosts)
	if err != nil {
		return nil, err
	}
	known := func(fact string) string { return `{{known "` + fact + ` of ` + p.Damaged + `"}}` }
	on := harness.Hosts(p.Damaged)
	through := harness.Hosts(without(hosts, p.Damaged)[0])
	from := CorruptMember
	const untilMajorityServes = 2
	return slices.Concat(steps[:untilMajorityServes], []harness.Step{
		{Name: "stop etcd on " + p.Damaged, From: from, On: on, Do: stopRealEtcd{}},
		{Name: "move the data of " + p.Damaged + " aside", From: from, On: on, Do: harness.Script(`for d in ` + known("data") + `; do test ! -e "$d" || mv "$d" "$d-old" || exit; done`)},
		{Name: "find the member on " + p.Damaged, From: from, On: through,
			Do:     harness.Script(`{{etcdctl name}} member list | grep -F ', '` + known("member") + `', '`),
			Learns: []harness.Fact{{Name: "ID of " + p.Damaged, Pattern: `^([0-9a-f]+), `}}},
		{Name: "remove the member of " + p.Damaged, From: from, On: through, Await: true, Do: harness.Script(`{{etcdctl name}} member remove ` + known("ID"))},
		{Name: "add " + p.Damaged + " to the members", From: from, On: through, Await: true,
			Do: harness.Script(`{{etcdctl name}} member add ` + known("member") + ` --peer-urls=` + known("peer URLs"))},
		{Name: "start etcd on " + p.Damaged, From: from, On: on, Do: rejoinRealEtcd{}},
		allHealthy(hosts, from),
	}), nil
}

// stopRealEtcd is an Action that stops etcd through the supervisor of a system container.
type stopRealEtcd struct{}

func (stopRealEtcd) String() string { return "firedrill host stop {{name}}" }

// etcdStopper is a Host whose supervisor stops etcd.
type etcdStopper interface{ StopEtcd(context.Context) error }

func (stopRealEtcd) Do(ctx context.Context, _ harness.Site, on harness.Host, _ string) (harness.Output, error) {
	if h, ok := on.(etcdStopper); ok {
		return harness.Output{}, h.StopEtcd(ctx)
	}
	return harness.Output{}, errors.ErrUnsupported
}

// rejoinRealEtcd is an Action that starts a newly added member through the supervisor of a system container.
type rejoinRealEtcd struct{}

func (rejoinRealEtcd) String() string {
	return "firedrill host start {{name}} --initial-cluster-state=existing"
}

// rejoiner is a Site that starts a member that was added.
type rejoiner interface {
	Rejoin(context.Context, harness.Host) error
}

func (rejoinRealEtcd) Do(ctx context.Context, site harness.Site, on harness.Host, _ string) (harness.Output, error) {
	if s, ok := site.(rejoiner); ok {
		return harness.Output{}, s.Rejoin(ctx, on)
	}
	return harness.Output{}, errors.ErrUnsupported
}
