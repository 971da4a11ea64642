package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

func upgradeGuide(section string) harness.Source {
	return harness.Source{Document: "etcd upgrade guide", Section: section}
}

func downgradeGuide(section string) harness.Source {
	return harness.Source{Document: "etcd downgrade guide", Section: section}
}

// UpgradeAfterLoss resumes a rolling upgrade during which a member was lost. The guide requires a healthy cluster, so the lost
// member is replaced first. The replacement runs the old version, which is still the cluster version.
type UpgradeAfterLoss struct {
	Lost     string
	Upgraded []string // hosts that run the new etcd already
}

// Steps replaces the lost member and upgrades the remaining members.
func (p UpgradeAfterLoss) Steps(hosts []string) ([]harness.Step, error) {
	steps, err := MemberReplace{Lost: p.Lost, From: upgradeGuide("upgrade requirements")}.Steps(hosts)
	if err != nil {
		return nil, err
	}
	for _, h := range without(hosts, p.Upgraded...) {
		steps = append(steps, exchange(h, harness.NewEtcd, hosts, upgradeGuide("step 3"), upgradeGuide("step 4"))...)
	}
	return append(steps, clusterRuns(harness.NewEtcd, "check that the cluster is upgraded", upgradeGuide("step 5"))), nil
}

// exchange replaces the etcd of one host by another version.
func exchange(host, by string, members []string, stop, start harness.Source) []harness.Step {
	on := harness.Hosts(host)
	return []harness.Step{
		{Name: "stop etcd on " + host, From: stop, On: on, Do: stopEtcd},
		{Name: "wait until etcd has stopped on " + host, On: on, Await: true, Do: etcdIsStopped,
			Why: "the etcd binary is replaced next"},
		{Name: "install the other etcd on " + host, From: start, On: on, Do: harness.InstallEtcd(by)},
		{Name: "start etcd on " + host + " with the same configuration", From: start, On: on, Do: startEtcd},
		{Name: "wait until every member is healthy with the other etcd on " + host, From: start, On: on, Await: true,
			Do: healthy(members...)},
	}
}

// clusterRuns returns a step that waits until the cluster version matches the etcd binary in a directory: 3.6 for 3.6.17.
func clusterRuns(etcd, name string, from harness.Source) harness.Step {
	return harness.Step{Name: name, From: from, On: harness.Everyone, Await: true, Do: harness.Script(minorOf(etcd) + `
answer=$(wget -qO- {{client name}}/version) && echo "$answer"
case "$answer" in *'"etcdcluster":"'"$minor."*) ;; *) echo "the cluster is not at $minor yet"; exit 1 ;; esac`)}
}

// minorOf sets $minor to 3.6 for an etcd 3.6.17.
func minorOf(etcd string) string {
	return `set -- $(` + etcd + `/etcd --version) && minor=${3%.*}`
}

// UpgradeRollback abandons a rolling upgrade during which quorum was lost. The cluster and its snapshots still have the old
// version, so every member is restored with the old etcd.
type UpgradeRollback struct {
	Survivor string // the remaining host, whose etcd was already upgraded
}

// Steps are those of a restore, with the old etcd put back on the survivor.
func (p UpgradeRollback) Steps(hosts []string) ([]harness.Step, error) {
	steps, err := EtcdSnapshotRestore{Survivor: p.Survivor}.Steps(hosts)
	if err != nil {
		return nil, err
	}
	stopped := slices.IndexFunc(steps, func(s harness.Step) bool { return s.Do == etcdIsStopped })
	return slices.Insert(steps, stopped+1, harness.Step{
		Name: "put the old etcd back on " + p.Survivor, From: upgradeGuide("rollback"), On: harness.Hosts(p.Survivor),
		Do: harness.InstallEtcd(harness.OldEtcd),
	}), nil
}

// Downgrade returns a fully upgraded cluster to the previous version.
type Downgrade struct{}

// Steps follow the guide's numbers. The others keep the quorum while one member is stopped.
func (Downgrade) Steps(hosts []string) ([]harness.Step, error) {
	if len(hosts) < 3 {
		return nil, fmt.Errorf("a cluster of %d members loses quorum when one stops: a rolling downgrade requires at least 3", len(hosts))
	}
	first := harness.Hosts(hosts[0])
	etcdctl := func(command string) harness.Script {
		return harness.Script(minorOf(harness.OldEtcd) + ` && {{etcdctl "` + hosts[0] + `"}} ` + command)
	}
	steps := []harness.Step{
		{Name: "check that every member is healthy", From: downgradeGuide("step 1"), On: first, Precondition: true, Do: healthy(hosts...)},
		clusterRuns(harness.NewEtcd, "check that the cluster runs the new version", downgradeGuide("step 1")),
		{Name: "save a snapshot", From: downgradeGuide("step 2"), On: first, Do: etcdctl("snapshot save /root/before-downgrade.db")},
		{Name: "validate the target version", From: downgradeGuide("step 3"), On: first, Do: etcdctl("downgrade validate $minor")},
		{Name: "enable the downgrade", From: downgradeGuide("step 4"), On: first, Do: etcdctl("downgrade enable $minor")},
		{Name: "wait until the data have the old storage version", From: downgradeGuide("step 4"), On: harness.Everyone, Await: true,
			Do: harness.Script(minorOf(harness.OldEtcd) + `
answer=$(wget -qO- {{client name}}/version) && echo "$answer"
case "$answer" in *'"storage":"'"$minor."*) ;; *) echo "the data are not at $minor yet"; exit 1 ;; esac`),
			Why: "the old etcd version cannot start from the new version's data"},
	}
	for _, h := range hosts {
		steps = append(steps, exchange(h, harness.OldEtcd, hosts, downgradeGuide("step 5"), downgradeGuide("step 6"))...)
	}
	return append(steps, clusterRuns(harness.OldEtcd, "check that the cluster runs the old version", downgradeGuide("step 7"))), nil
}
