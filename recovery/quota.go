package recovery

import "github.com/etcd-firedrill/firedrill/harness"

// FreeSpace brings a cluster back within its space quota: compact, defragment, disarm.
type FreeSpace struct{}

// SpaceQuota is the section of etcd's guide on the space quota.
var SpaceQuota = harness.Source{Document: "etcd operations guide: maintenance", Section: "space quota"}

// Steps returns the guide's commands. The guide shows one member, but every member must be defragmented.
func (FreeSpace) Steps(hosts []string) ([]harness.Step, error) {
	on := harness.Hosts(hosts[0])
	return []harness.Step{
		{Name: "confirm that the alarm is raised", From: SpaceQuota, On: on, Precondition: true,
			Do: harness.Script(`alarms=$({{etcdctl name}} alarm list) && echo "$alarms" &&
case "$alarms" in *NOSPACE*) ;; *) echo "no member is out of space"; exit 1 ;; esac`)},
		currentRevision(on, SpaceQuota),
		{Name: "compact all old revisions", From: SpaceQuota, On: on,
			Do:  harness.Script(`{{etcdctl name}} --command-timeout=60s compact --physical {{known "revision"}}`),
			Why: "--physical waits until the old revisions are removed; otherwise defragmentation would copy them"},
		{Name: "defragment each member", From: SpaceQuota, On: harness.Everyone, Do: harness.Script(`{{etcdctl name}} --command-timeout=60s defrag`)},
		{Name: "disarm the alarm", From: SpaceQuota, On: on, Do: harness.Script(`{{etcdctl name}} alarm disarm`)},
		allHealthy(hosts, SpaceQuota),
	}, nil
}

func currentRevision(on harness.Selector, from harness.Source) harness.Step {
	return harness.Step{Name: "get the current revision", From: from, On: on,
		Do:     harness.Script(`{{etcdctl name}} endpoint status --write-out=json`),
		Learns: []harness.Fact{{Name: "revision", Pattern: `"revision":([0-9]+)`}}}
}
