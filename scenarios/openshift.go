package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// openShiftQuorumRestore destroys two of three control plane machines. The cluster is rebuilt from the survivor's data, without a
// backup.
func openShiftQuorumRestore() harness.Scenario {
	return harness.Scenario{
		Name:     "openshift-quorum-restore",
		Source:   recovery.OpenShiftQuorum("high availability clusters"),
		Summary:  "two of three machines lost; run quorum-restore.sh on the survivor, then new machines join",
		Labels:   []string{"openshift", "survivor", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.OpenShiftQuorumRestore{Survivor: "m1"},
		Promises: recoveryChecks(everyone, sameClusterID, check.CutAtSurvivor{Host: "m1"}),
		Hazards:  historyHazards(),
		StandIns: []string{"the etcd Operator and the Machine API: replaced by etcdctl, manifests, and new hosts with the old names"},
		LeftOut: []string{
			"the restore pod's --force-new-cluster-bump-amount: upstream etcd lacks this flag, so revision numbers may be reused in this drill",
			noInitialCheck("OpenShift"),
		},
		Within: 90 * time.Second,
	}
}
