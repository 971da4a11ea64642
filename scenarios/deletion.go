package scenarios

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// prefixDeleted deletes a key prefix from a healthy cluster before the newest backup is taken. A recovery may restore the last
// backup that has the keys, or put the keys back into the running cluster.
func prefixDeleted() harness.Scenario {
	return disaster("prefix-deleted", []string{"snapshot", "deletion"}, func(s *harness.Scenario, _ int) {
		strikeAll(s)
		s.Summary = "a key prefix was deleted before the newest backup was taken"
		s.Break = []harness.Fault{fault.DeletePrefix{Through: harness.Hosts("m1")}}
		s.Premises = []harness.Check{check.PrefixWasDeleted{}, check.WritesWereAcknowledged{}}
		sound(s, check.DeletionUndone{})
	})
}

// openShiftManualRestore combines prefixDeleted with a restore, as OpenShift's "About disaster recovery" recommends.
func openShiftManualRestore() harness.Scenario {
	s := prefixDeleted()
	s.Name = "openshift-manual-restore"
	s.Source = recovery.OpenShiftManual("steps 2 to 11")
	s.Labels = append([]string{"openshift"}, s.Labels...)
	s.NeedsRecovery = false
	s.Recover = recovery.OpenShiftManualRestore{}
	s.Within = 90 * time.Second
	s.StandIns = []string{"the incident report: replaced by the deleted prefix and the time of deletion in " + harness.IncidentFile}
	s.LeftOut = []string{
		"--skip-hash-check in step 6: the drill's backups include a hash, so the hash is verified",
		"the comparison of member IDs in step 7: every host gets the same flags",
		"SELinux in step 8, and the kubelets and OVN in step 11: the hosts have none of them",
	}
	return s.Changed(func(s *harness.Scenario) {
		s.Summary = "a key prefix was deleted; restore the last backup from before the deletion on every member"
		s.Promises = append(s.Promises, check.ComponentsRunning{})
	})
}
