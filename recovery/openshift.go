package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OpenShiftQuorum names a step of "Restoring etcd quorum for high availability clusters".
func OpenShiftQuorum(section string) harness.Source {
	return harness.Source{Document: "OpenShift: Restoring etcd quorum for high availability clusters", Section: section}
}

// OpenShiftQuorumRestore is quorum-restore.sh on the one host that is left, and new machines for the others. The script
// runs etcd with --force-new-cluster (bindata/etcd in openshift/cluster-etcd-operator).
type OpenShiftQuorumRestore struct{ Survivor string }

// Steps follows the document's numbering, and performs the etcd Operator's actions manually.
func (p OpenShiftQuorumRestore) Steps(hosts []string) ([]harness.Step, error) {
	if len(hosts) < 3 || !slices.Contains(hosts, p.Survivor) {
		return nil, fmt.Errorf("the procedure requires at least 3 hosts, including the recovery host %s, but the hosts are %v", p.Survivor, hosts)
	}
	on := harness.Hosts(p.Survivor)
	script := OpenShiftQuorum("step 4")
	machines := OpenShiftQuorum("step 6")
	return slices.Concat([]harness.Step{
		{Name: "verify that etcd runs on " + p.Survivor, From: OpenShiftQuorum("step 3"), On: on, Precondition: true,
			Do: harness.Script(`pidof etcd || { echo "etcd does not run on the recovery host"; exit 1; }`)},
	}, stop(on, p.Survivor, script), []harness.Step{
		{Name: "start the restore pod on " + p.Survivor, From: script, On: on, Do: startWith(p.Survivor, "force-new-cluster=true"), Replaces: true},
		{Name: "wait until " + p.Survivor + " serves", From: script, On: on, Await: true, Do: healthy(p.Survivor)},
		{Name: "create the offline machines again", From: machines, Do: harness.NewHosts{Names: without(hosts, p.Survivor)}},
	}, growFrom(p.Survivor, hosts, machines), stop(on, p.Survivor+" again", machines), []harness.Step{
		{Name: "roll out the usual pod on " + p.Survivor, From: machines, On: on, Do: startWith(p.Survivor),
			Why: "the etcd Operator's new revision replaces the restore pod, which would remove the other members at its next start"},
		allHealthy(hosts, OpenShiftQuorum("step 8")),
	}), nil
}
