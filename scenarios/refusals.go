package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// Refusals returns drills whose procedure must refuse and leave the cluster as it was. They are not from a document:
// each tests a precondition that could be misled.
func Refusals() []harness.Scenario {
	full := rancherHealthyStop()
	full.Name = "rancher-healthy-stop-out-of-space"
	full.Summary = "every host is up, and the alarm NOSPACE is on: no etcd calls itself healthy, and there is no disaster"
	full.Break = []harness.Fault{fault.RaiseAlarm{Who: harness.Hosts("m1")}}
	full.Premises = []harness.Check{check.WritesWereAcknowledged{}}
	full.Promises = refusesAndKeepsAll("there is no disaster")

	restorable := talosRecoverSnapshot()
	restorable.Name = "talos-recover-out-of-space"
	restorable.Summary = "as rancher-healthy-stop-out-of-space: the quorum is there, and no restore is begun"
	restorable.Break = full.Break
	restorable.Premises = full.Premises
	restorable.Promises = refusesAndKeepsAll("there is a quorum")
	restorable.Hazards = nil
	restorable.Sized = nil

	unsaved := rancherSoleSurvivor()
	unsaved.Name = "rancher-disaster-without-a-snapshot"
	unsaved.Summary = "the disaster script cannot save its snapshot: it stops, and the survivor's etcd keeps running"
	unsaved.Break = []harness.Fault{fault.LoseHost{Who: harness.AllBut("m1")}} // what is off cannot be asked whether it changed
	unsaved.Premises = []harness.Check{check.QuorumWasLost{}, check.HostsWereLost{Who: harness.AllBut("m1")}, check.WritesWereAcknowledged{}}
	unsaved.Recover = careless{of: unsaved.Recover, mistakes: []mistake{
		rewrite("take a snapshot of the sole survivor", "snapshot save /root/", "snapshot save /no/such/directory/")}}
	unsaved.Promises = []harness.Check{check.ProcedureRefused{Because: "no such file or directory"}, check.NothingChanged{}, check.Linearizable{UntilOutage: true}}
	unsaved.Hazards = nil

	return []harness.Scenario{full, restorable, unsaved}
}

// refusesAndKeepsAll returns the promises of a refusal while the cluster serves reads.
func refusesAndKeepsAll(because string) []harness.Check {
	return []harness.Check{check.ProcedureRefused{Because: because}, check.NothingChanged{}, check.NothingLost{}, check.Linearizable{}, check.DatasetIntact{}, check.ClusterID{Kept: true}, check.EveryMemberServes{}}
}
