package scenarios

import "github.com/etcd-firedrill/firedrill/harness"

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
