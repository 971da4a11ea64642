package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RancherDisaster is the recovery for Rancher 1.x: confirm that quorum is lost, run `disaster` on the sole survivor, and scale
// etcd back up on other hosts.
//
// The steps reproduce the `disaster` and `delete` scripts in Rancher's etcd 3.0 images. `disaster` takes a snapshot, and stops
// etcd only if that succeeds. The restarted container then removes the data directory and restores the snapshot as a single-member
// cluster. `delete` removes the data directory and restarts the container, which joins as a new member. Neither script fences the
// lost members.
type RancherDisaster struct {
	Survivor string
	// OldHosts: the old hosts come back with their old data volumes, one at a
	// time, and are cleaned by `delete`. Otherwise new hosts are added, as the
	// document prefers.
	OldHosts bool
}

func rancher(section string) harness.Source {
	return harness.Source{Document: "Rancher 1.5: Kubernetes - Disaster Recovery", Section: section}
}

const disasterSnapshot = "/root/disaster.db"

// Steps returns the steps for exactly three hosts, the number on which Rancher runs etcd.
func (p RancherDisaster) Steps(hosts []string) ([]harness.Step, error) {
	if !slices.Contains(hosts, p.Survivor) {
		return nil, fmt.Errorf("the survivor %s is not one of the hosts %v", p.Survivor, hosts)
	}
	if len(hosts) != 3 {
		return nil, fmt.Errorf("the procedure requires the 3 hosts on which Rancher runs etcd, not %d", len(hosts))
	}
	steps := p.disaster()
	members := []string{p.Survivor}
	for i, h := range without(hosts, p.Survivor) {
		if p.OldHosts {
			steps = append(steps, p.clean(h)...)
		} else {
			h = harness.HostName(len(hosts) + 1 + i)
			steps = append(steps, harness.Step{Name: "add new host " + h, From: rancher("step 4"), Do: harness.NewHosts{Names: []string{h}}})
		}
		members = append(members, h)
		steps = append(steps, join{host: h, through: p.Survivor, members: slices.Clone(members), from: rancher("step 4")}.steps()...)
	}
	return append(steps,
		harness.Step{Name: "wait until every member is healthy", From: rancher("step 4"), On: harness.Hosts(p.Survivor), Await: true, Do: healthy(members...),
			Why: "replaces watching the Rancher stack until all services are healthy"},
		harness.Step{Name: "point clients at all members", Do: harness.Announce{Hosts: members},
			Why: "simulates the service name, which resolves to every container"},
	), nil
}

func (p RancherDisaster) disaster() []harness.Step {
	on := harness.Hosts(p.Survivor)
	self := `{{etcdctl "` + p.Survivor + `"}}`
	return []harness.Step{
		{Name: "check that the cluster is unhealthy", From: rancher("step 1"), On: on, Precondition: true,
			Do:  refuseQuorum(self, "cluster is healthy: there is no disaster, stop immediately", "cluster is unhealthy: "+p.Survivor+" is the sole survivor"),
			Why: "replaces etcdctl cluster-health, which requires etcd's v2 API"},
		{Name: "take a snapshot of the sole survivor", From: rancher("step 3, disaster"), On: on, Precondition: true,
			Do:  harness.Script(self + ` snapshot save ` + disasterSnapshot + ` && etcdutl snapshot status ` + disasterSnapshot),
			Why: "if the snapshot fails, the script exits and leaves etcd unchanged"},
		{Name: "stop etcd on the sole survivor", From: rancher("step 3, disaster"), On: on, Do: stopEtcd},
		{Name: "wait until etcd has stopped on the sole survivor", On: on, Await: true, Do: etcdIsStopped,
			Why: "the data directory is removed next"},
		{Name: "restore the sole survivor as a cluster of one", From: rancher("step 3, disaster"), On: on, Replaces: true, Completes: harness.Restore,
			Do: wipeData + " &&\n" + restoreSnapshot(disasterSnapshot, onlyMember, "{{token}}")},
		{Name: "start etcd on the sole survivor", From: rancher("step 3, disaster"), On: on,
			Do:  startWith(p.Survivor, "initial-cluster="+onlyMember, "initial-cluster-state=new"),
			Why: "the script passes --force-new-cluster once; the drill omits it, because the restore leaves one member and a manifest would keep the flag"},
		{Name: "wait until the sole survivor is healthy", From: rancher("step 3"), On: on, Await: true, Do: healthy(p.Survivor),
			Why: "according to the document, service is restored at this point"},
		{Name: "point clients at the sole survivor", Do: harness.Announce{Hosts: []string{p.Survivor}},
			Why: "simulates the service name, which resolves only to healthy containers"},
	}
}

// clean powers an old host on and removes its data.
func (p RancherDisaster) clean(h string) []harness.Step {
	on := harness.Hosts(h)
	return []harness.Step{
		{Name: "bring old host " + h + " back", From: rancher("step 4"), On: on, Do: harness.PowerOn{},
			Why: "no new host is available, so the old host returns with its stale data volume"},
		{Name: "see that " + h + " is stuck", From: rancher("step 4"), On: on, Await: true,
			Do: harness.Script(`pidof etcd && for second in 1 2; do
  if {{etcdctl "` + h + `"}} --command-timeout=1s ` + hasQuorum + `; then echo "it is not stuck: it serves"; exit 1; fi
done`),
			Why: "etcd runs but serves no requests for 2 s; the document waits three minutes"},
		{Name: "stop etcd on " + h, From: rancher("step 4, delete"), On: on, Do: stopEtcd},
		{Name: "wait until etcd has stopped on " + h, On: on, Await: true, Do: etcdIsStopped,
			Why: "the data directory is removed next; the delete script removes it before stopping etcd, with the same result"},
		{Name: "remove the old data of " + h, From: rancher("step 4, delete"), On: on, Do: wipeData,
			Why: "remove the data only on this host, never on the sole survivor"},
	}
}
