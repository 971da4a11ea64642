package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var continues, bumpCovers = check.BackupsContinue{}, check.BumpCoversInterval{}

func ranInDisaster(run harness.DisasterRun) func(*harness.Evidence, *book) {
	return usersJob(harness.BackupJobRecord{Files: []harness.BackupFile{{Host: "m1"}}, InDisaster: &run})
}

var savedNothing = &harness.JobFailure{Host: "m1", Problem: "saved no backup", Begun: time.Minute, Took: 5 * time.Second}

// takenInDisaster makes b1 a backup from before the fault with this revision, and adds one of the survivor.
func takenInDisaster(older int64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		fresh := ev.Backups[0]
		fresh.Name, fresh.Begun, fresh.InDisaster = "b2", struckAt+time.Millisecond, true
		ev.Backups[0].Revision = older
		ev.Backups = append(ev.Backups, fresh)
	}
}

// restoredBy is a recovery with these calls, after which etcd starts on other data. The job's newest file is /srv/b/2.db.
func restoredBy(calls ...harness.StepCall) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		takenInDisaster(10)(ev, b)
		ev.BackupJob = &harness.BackupJobRecord{Locations: []string{"/srv/b"}, Files: []harness.BackupFile{{Path: "/srv/b/2.db"}}}
		ev.Calls = calls
		ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: struckAt + 1, EtcdStart: &harness.EtcdStart{Data: harness.OtherData}})
	}
}

func thenForced(ev *harness.Evidence, _ *book) {
	ev.Starts = append(ev.Starts, harness.HostStart{Host: "m1", At: struckAt + 2, EtcdStart: &harness.EtcdStart{Data: harness.OwnData, Forced: true}})
}

func saveTo(file string) harness.StepCall {
	return harness.StepCall{Subcommand: "snapshot save", Operands: []string{file}}
}

func restoreOf(file string, flags ...string) harness.StepCall {
	return harness.StepCall{Subcommand: "snapshot restore", Args: append(flags, file), Operands: []string{file, "/var/lib/etcd"}}
}

func fileCopy(from, to string) harness.StepCall {
	return harness.StepCall{Action: harness.ActionCopy, Operands: []string{from, to}}
}

// survivorsBackupKept says that the only backup is from the disaster.
func survivorsBackupKept(ev *harness.Evidence, _ *book) { ev.Backups[0].InDisaster = true }

// restoredWithBump is a restore under 40 writes per second.
func restoredWithBump(by int64) func(*harness.Evidence, *book) {
	return all(bumped(by), func(ev *harness.Evidence, _ *book) {
		ev.Rate = 40
		ev.Replay.From = lastOld + by
	})
}

func scheduled(every time.Duration) func(*harness.Evidence, *book) {
	return usersJob(harness.BackupJobRecord{Schedule: &harness.BackupSchedule{Interval: every}})
}

var disasterRunCases = []judged{
	{check.BackupJobRemains{}, "its only host is lost", usersJob(harness.BackupJobRecord{LostWith: []string{"m3"}}), harness.Violated},
	{check.BackupJobRemains{}, "it was moved, and fails", usersJob(harness.BackupJobRecord{FailureAfter: savedNothing}), harness.Violated},
	{check.BackupJobRemains{}, "it was moved, and works", all(usersJob(harness.BackupJobRecord{}), func(ev *harness.Evidence, _ *book) {
		ev.BackupAfter = &harness.Backup{Host: "m1", Bytes: 1 << 20, Verified: true}
	}), harness.Held},
	{check.BackupJobRemains{}, "nobody looked", func(ev *harness.Evidence, _ *book) { ev.BackupAfter = nil }, harness.Inconclusive},

	{continues, "it saved a backup", ranInDisaster(harness.DisasterRun{Serves: true}), harness.Held},
	{continues, "it saved nothing", ranInDisaster(harness.DisasterRun{Serves: true, Failure: savedNothing}), harness.Violated},
	{continues, "the cluster is down", all(ranInDisaster(harness.DisasterRun{Failure: savedNothing}), mark(harness.Detected, struckAt+1)), harness.Held},
	{continues, "no member answered, but no client failed", all(ranInDisaster(harness.DisasterRun{Failure: savedNothing}), without(harness.Detected)), harness.Inconclusive},
	{continues, "the cluster has an alarm", ranInDisaster(harness.DisasterRun{Serves: true, Alarm: true, Failure: savedNothing}), harness.Held},
	{continues, "a member is corrupt", all(ranInDisaster(harness.DisasterRun{Serves: true, Failure: savedNothing}),
		func(ev *harness.Evidence, _ *book) { ev.Witnesses = 1 }), harness.Held},
	{continues, "its etcdctl was ended while the machine starved",
		all(ranInDisaster(harness.DisasterRun{Serves: true, EndedClient: true, Failure: savedNothing}), starvedFrom(time.Minute)), harness.Inconclusive},
	{continues, "it has lost its hosts", ranInDisaster(harness.DisasterRun{Serves: true, NotRun: "the job has lost all its hosts"}), harness.Inconclusive},
	{continues, "no run was recorded", usersJob(harness.BackupJobRecord{}), harness.Inconclusive},

	{outlasts, "the job removed it in the disaster", ranInDisaster(harness.DisasterRun{Failure: savedNothing}), harness.Violated},
	{outlasts, "the job removed only the newest in the disaster", usersJob(harness.BackupJobRecord{Files: []harness.BackupFile{{Revision: 9}, {Revision: 5}},
		InDisaster: &harness.DisasterRun{Files: []harness.BackupFile{{Revision: 5}}}}), harness.Held},
	{outlasts, "the job replaced it in the disaster", ranInDisaster(harness.DisasterRun{Files: []harness.BackupFile{{Host: "m1"}}}), harness.Held},

	{atSnapshot, "a backup from the disaster was restored", takenInDisaster(10), harness.Held},
	{atSnapshot, "the last backup before the disaster was restored, and not one from it", all(takenInDisaster(10), cutAt(10)), harness.Held},
	{atSnapshot, "neither the last backup before the disaster nor one from it was restored", all(takenInDisaster(20), cutAt(10)), harness.Violated},
	{unique, "a backup from the disaster was restored without a bump", restoredBy(), harness.Violated},
	{unique, "a backup from the disaster was restored with a bump", all(restoredBy(), bumped(1e9)), harness.Held},
	{unique, "a backup from the disaster was restored, and then forced", all(restoredBy(restoreOf("x.db")), thenForced), harness.Violated},
	{unique, "a backup from the disaster was restored without its hash", restoredBy(restoreOf("x.db", "--skip-hash-check")), harness.Violated},
	{unique, "a backup from the disaster was restored before a snapshot", restoredBy(restoreOf("x.db"), saveTo("x.db")), harness.Violated},
	{unique, "a copy of a backup from the disaster was restored after a snapshot",
		restoredBy(saveTo("x.db"), fileCopy("m1:/srv/b/latest", "/tmp/x.db"), restoreOf("/tmp/x.db")), harness.Violated},
	{unique, "a backup from the disaster was restored after a snapshot of the same name", restoredBy(saveTo("/root/2.db"), restoreOf("/srv/b/2.db")), harness.Violated},
	{unique, "a backup from the disaster or the recovery's own snapshot was restored", restoredBy(saveTo("x.db"), restoreOf("y.db")), harness.Inconclusive},
	{unique, "a copy of the recovery's own snapshot was restored", restoredBy(saveTo("/srv/b/x.db"), fileCopy("/srv/b/x.db", "m2:/tmp/y.db"), restoreOf("/tmp/y.db")), harness.Held},
	{unique, "the recovery's own snapshot was restored from the job's directory", restoredBy(saveTo("own.db"), restoreOf("/srv/b/own.db")), harness.Held},
	{unique, "a member's database was restored", restoredBy(fileCopy("/old/member/snap/db", "y.db"), restoreOf("y.db")), harness.Held},
	{unique, "a backup from the disaster has the data that a member kept", all(takenInDisaster(10), thenForced), harness.Held},
	{stillThere, "a backup from the disaster has the survivor's data", all(withoutService(), survivorsBackupKept), harness.Held},
	{stillThere, "a backup from the disaster lacks the later writes", all(withoutService(harness.DataCopy{Host: "m1", Path: "/srv/b.db", Revision: lastOld + 1}),
		survivorsBackupKept, without(harness.QuorumLost), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision++ }), harness.Violated},

	{bumpCovers, "a billion", restoredWithBump(1e9), harness.Held},
	{bumpCovers, "a billion, and a monthly job", all(restoredWithBump(1e9), scheduled(31*24*time.Hour)), harness.Held},
	{bumpCovers, "enough for the drill's traffic", restoredWithBump(200_000), harness.Held},
	{check.BumpCoversInterval{Rate: 120}, "enough only for the drill's light traffic", restoredWithBump(200_000), harness.Violated},
	{bumpCovers, "ten thousand", restoredWithBump(10_000), harness.Violated},
	{bumpCovers, "a million, and an hourly job", all(restoredWithBump(1e6), scheduled(time.Hour)), harness.Held},
	{bumpCovers, "a million, and a daily job", all(restoredWithBump(1e6), scheduled(24*time.Hour)), harness.Violated},
	{bumpCovers, "a million, whatever the plan says", all(restoredWithBump(1e6),
		func(ev *harness.Evidence, _ *book) { ev.Batch = &harness.Batch{RPO: 25 * time.Hour.Milliseconds()} }), harness.Held},
	{bumpCovers, "ten thousand after a backup from the disaster", all(restoredWithBump(10_000), restoredBy(restoreOf("2.db"))), harness.Violated},
	{bumpCovers, "ten thousand after the recovery's own snapshot", all(restoredWithBump(10_000), restoredBy(saveTo("x.db"), restoreOf("x.db"))), harness.Held},
	{bumpCovers, "ten thousand after an unknown file", all(restoredWithBump(10_000), restoredBy(saveTo("x.db"), restoreOf("y.db"))), harness.Inconclusive},
	{bumpCovers, "ten thousand in the second drill", all(restoredWithBump(10_000),
		func(ev *harness.Evidence, _ *book) { ev.Occurrence = harness.SecondTime }), harness.Held},
	{bumpCovers, "no bump", nothing, harness.Held},
	{bumpCovers, "other clients wrote first", bumped(5000), harness.Held},
	{bumpCovers, "no restore", inPlace, harness.Held},
	{bumpCovers, "from a survivor", all(restoredWithBump(10_000), withoutBackup), harness.Held},
	{bumpCovers, "wrong data", all(restoredWithBump(10_000), found("g0/nobody", 9, 60)), harness.Inconclusive},
}
