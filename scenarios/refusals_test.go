package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// Refusals returns drills whose procedure must stop and leave the cluster unchanged. They follow no document: each tests a
// precondition in a misleading situation.
func Refusals() []harness.Scenario {
	full := rancherHealthyStop()
	full.Name = "rancher-healthy-stop-out-of-space"
	full.Summary = "a NOSPACE alarm makes every member report unhealthy, but all hosts are up and no disaster recovery is needed"
	full.Break = []harness.Fault{fault.RaiseAlarm{Who: harness.Hosts("m1")}}
	full.Premises = []harness.Check{check.WritesWereAcknowledged{}}
	full.Promises = refusesAndKeepsAll("there is no disaster")

	restorable := talosRecoverSnapshot()
	restorable.Name = "talos-recover-out-of-space"
	restorable.Summary = "like rancher-healthy-stop-out-of-space: quorum is intact, so no restore is started"
	restorable.Break = full.Break
	restorable.Premises = full.Premises
	restorable.Promises = refusesAndKeepsAll("there is a quorum")
	restorable.Hazards = nil
	restorable.Sized = nil

	unsaved := rancherSoleSurvivor()
	unsaved.Name = "rancher-disaster-without-a-snapshot"
	unsaved.Summary = "the disaster script stops because it cannot save a snapshot, and the survivor's etcd keeps running"
	unsaved.Break = []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}} // a powered-off host cannot be checked for changes
	unsaved.Premises = []harness.Check{check.QuorumWasLost{}, check.HostsWereLost{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}}
	unsaved.Recover = careless{of: unsaved.Recover, mistakes: []mistake{
		rewrite("take a snapshot of the sole survivor", "snapshot save /root/", "snapshot save /no/such/directory/")}}
	unsaved.Promises = []harness.Check{check.ProcedureRefused{Because: "no such file or directory"}, check.NothingChanged{}, check.Linearizable{UntilOutage: true}}
	unsaved.Hazards = nil

	return []harness.Scenario{full, restorable, unsaved}
}

// refusesAndKeepsAll returns the required checks for a procedure that must stop while the cluster serves reads.
func refusesAndKeepsAll(because string) []harness.Check {
	return []harness.Check{check.ProcedureRefused{Because: because}, check.NothingChanged{}, check.NothingLost{}, check.Linearizable{}, check.DatasetIntact{}, check.ClusterID{Kept: true}, check.EveryMemberServes{}}
}
