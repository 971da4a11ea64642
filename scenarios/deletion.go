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

func carelessDeletions() []Control {
	const fetch = "copy the backup to every host"
	forgetful := openShiftManualRestore()
	forgetful.Backups.Keep = harness.Retention{Count: 1}
	return []Control{
		{Name: "only-the-newest-backup-kept", Summary: "only the newest backup is retained, so no backup has the deleted keys",
			Catches: "prefix-was-deleted", Premise: true, Says: "no backup from before", Scenario: forgetful},
		{Name: "backup-from-after-the-deletion", Summary: "the newest backup is restored, as in any other disaster",
			Catches: "deletion-undone", Says: "was restored, and the cluster lacks 20 of",
			Scenario: withMistakes(openShiftManualRestore(), instead(fetch, harness.FetchBackup{To: "/root/snapshot.db"}))},
		{Name: "backup-from-long-before-the-deletion", Summary: "the restored backup is older than the last backup that has the deleted keys",
			Catches: "deletion-undone", Says: "more writes are lost than necessary",
			Scenario: withMistakes(openShiftManualRestore(),
				instead(fetch, harness.FetchBackupBefore{To: "/root/snapshot.db", Time: `{{known "time of the deletion"}}`, Back: 1}))},
		{Name: "key-typed-from-memory", Summary: "no backup is restored, and a deleted key is re-created with a guessed value",
			Catches: "deletion-undone", Says: "differs from its state before the deletion",
			Scenario: withMistakes(openShiftManualRestore(), until(fetch),
				instead(fetch, harness.Script("{{etcdctl name}} put "+harness.AppPrefix+"service-01 'port: 8001'")))},
	}
}
