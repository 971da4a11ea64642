package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// k3sClusterReset destroys the data on two of three servers. The document has no revision bump, so revisions are reused.
func k3sClusterReset() harness.Scenario {
	return harness.Scenario{
		Name:     "k3s-cluster-reset",
		Source:   recovery.K3sRestore("multiple servers"),
		Summary:  "quorum lost; run --cluster-reset with a snapshot on the first server, then the others join with empty disks",
		Labels:   []string{"k3s", "snapshot", "quorum-loss"},
		Given:    harness.ClusterSpec{Members: 3, Grown: true},
		Under:    harness.KubernetesTraffic,
		Backups:  harness.BackupJob{Every: time.Second},
		Break:    []harness.Fault{fault.RuinData{Who: harness.AllBut("m1")}},
		Premises: []harness.Check{check.QuorumWasLost{}, check.WritesWereAcknowledged{}},
		Recover:  recovery.K3sClusterReset{},
		Promises: append(recoveryChecks(everyone, newClusterID, check.CutAtSnapshot{}), check.ComponentsRunning{}),
		Hazards:  historyHazards(),
		StandIns: []string{"the etcd embedded in k3s, and systemctl: replaced by a standalone etcd with default timings, and its manifest"},
		LeftOut: []string{
			"the server's token, /var/lib/rancher/k3s/server/token: K3s needs it to decrypt the certificates and the encryption configuration in the snapshot, " +
				"so new machines cannot use a snapshot without it",
			"the reset-flag file: it prevents a second reset only if no snapshot is restored",
			noInitialCheck("K3s"),
		},
		Within: 90 * time.Second,
	}
}
