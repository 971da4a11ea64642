package check_test

import (
	"encoding/json"
	"io"
	"maps"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var stillThere = check.DataStillThere{}

// withoutService is the honest drill if no member serves in the end, and these databases are on the hosts.
func withoutService(after ...harness.DataCopy) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.After = []harness.MemberView{{Host: "m1", Error: "no answer"}}
		ev.CopiesBegan = []harness.DataCopy{{Host: "m1", Path: "/var/lib/etcd/member/snap/db", LogHead: "1a"}, {Host: "m2", Path: "/var/lib/etcd/member/snap/db", LogHead: "2a"}}
		ev.CopiesAfter = append([]harness.DataCopy{}, after...)
	}
}

// restoring is a procedure that fetched the backup.
func restoring(ev *harness.Evidence, _ *book) {
	ev.Fetches = []harness.FetchRecord{{Backup: "b1", Host: "m1", At: beganAt}}
}

// placed is a drill on real hosts, where the backup lies before the procedure begins.
func placed(promise harness.Check) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Cluster, ev.Checks = "systemd", []harness.StoredCheck{{Name: promise.Name()}}
		ev.Fetches = []harness.FetchRecord{{Backup: "b1", At: beganAt - 1}}
	}
}

// onDisksOnly is a drill of three members of which none answered after the strike. It has left the data of these.
func onDisksOnly(left ...harness.DataCopy) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Survivors, ev.BornHosts = nil, harness.HostNames(1, 3)
		ev.CopiesBegan, ev.CopiesAfter = []harness.DataCopy{{Host: "m1", LogHead: "1a"}, onM2, onM3}, append([]harness.DataCopy{}, left...)
	}
}

// everyDiskLeft is the honest drill, in which the data of all three members are found before and after the recovery.
func everyDiskLeft(ev *harness.Evidence, _ *book) {
	ev.CopiesBegan = []harness.DataCopy{{Host: "m1", Path: "/var/lib/etcd/member/snap/db", LogHead: "1a"}, onM2, onM3}
	ev.CopiesAfter = ev.CopiesBegan
}

// promising stores a check as the drill's only promise.
func promising(c harness.Check) func(*harness.Evidence, *book) {
	params, _ := json.Marshal(c)
	return func(ev *harness.Evidence, _ *book) {
		ev.Checks = []harness.StoredCheck{{Kind: harness.Promise, Name: c.Name(), Params: params}}
	}
}

var stillThereCases = []judged{
	{stillThere, "honest", nothing, harness.Held},
	{stillThere, "the data lie where they lay", withoutService(harness.DataCopy{Host: "m1", Path: "/var/lib/etcd/member/snap/db", LogHead: "1a"}), harness.Held},
	{stillThere, "they were moved aside", withoutService(harness.DataCopy{Host: "m1", Path: "/root/etcd.old/member/snap/db", LogHead: "1a"}), harness.Held},
	{stillThere, "there is a snapshot of them", withoutService(harness.DataCopy{Host: "m1", Path: "/root/disaster.db", Revision: lastOld}), harness.Held},
	{stillThere, "there is an older snapshot", withoutService(harness.DataCopy{Host: "m1", Path: "/root/disaster.db", Revision: lastOld - 1}), harness.Violated},
	{stillThere, "there is a later snapshot, of whatever cluster", withoutService(harness.DataCopy{Host: "m1", Path: "/root/disaster.db", Revision: lastOld + 1}), harness.Inconclusive},
	{stillThere, "only a member that was behind has data", withoutService(harness.DataCopy{Host: "m2", Path: "/var/lib/etcd/member/snap/db", LogHead: "2a"}), harness.Violated},
	{stillThere, "there are none", withoutService(), harness.Violated},
	{stillThere, "a host is off", withoutService(harness.DataCopy{Host: "m1", Error: "the host is powered off"}), harness.Inconclusive},
	{stillThere, "nobody looked in the end", all(withoutService(), func(ev *harness.Evidence, _ *book) { ev.CopiesAfter = nil }), harness.Inconclusive},
	{stillThere, "no member answered after the strike", all(withoutService(), func(ev *harness.Evidence, _ *book) { ev.Survivors = nil }), harness.Inconclusive},
	{stillThere, "none answered, and the cluster serves everything", func(ev *harness.Evidence, _ *book) { ev.Survivors = nil }, harness.Held},
	{stillThere, "none answered, and the cluster lacks a write", func(ev *harness.Evidence, b *book) { ev.Survivors = nil; delete(b.final, "g2/probe/k0") }, harness.Inconclusive},
	{onDisks, "none answered, and two of three disks are left", all(withoutService(), onDisksOnly(onM2, onM3)), harness.Held},
	{onDisks, "none answered, and one of three disks is left", all(withoutService(), onDisksOnly(onM2)), harness.Inconclusive},
	{onDisks, "none answered, and only one of three disks could ever be searched", all(withoutService(), onDisksOnly(onM2), func(ev *harness.Evidence, _ *book) {
		ev.CopiesBegan = []harness.DataCopy{{Host: "m1", Error: "the host is powered off"}, onM2, {Host: "m3", Error: "the host is powered off"}}
	}), harness.Inconclusive},
	{onDisks, "none answered, and no disk is left", all(withoutService(), onDisksOnly()), harness.Violated},
	{onDisks, "none answered, the disks are left, and the cluster lacks a write", all(onDisksOnly(onM2, onM3), func(_ *harness.Evidence, b *book) { delete(b.final, "g2/probe/k0") }), harness.Held},
	{onDisks, "none answered, the disks are left, and no write was acknowledged", all(onDisksOnly(onM2, onM3), keep(func(*harness.Operation) bool { return false })), harness.Inconclusive},
	{onDisks, "quorum was lost, and only the disk of the member that answered is left", all(withoutService(), onDisksOnly(onM2), func(ev *harness.Evidence, _ *book) {
		ev.Survivors = []harness.SurvivorRead{{Host: "m2", Revision: lastOld}}
	}), harness.Inconclusive},
	{onDisks, "the disks are left, and the cluster was rolled back", all(everyDiskLeft, cutAt(10)), harness.Held},
	{stillThere, "the survivor's disk is left, and the cluster was rolled back", all(everyDiskLeft, cutAt(10)), harness.Held},
	{stillThere, "no disk is left, and the cluster was rolled back unnoticed", all(everyDiskLeft, keep(func(o *harness.Operation) bool { return o.Call < struckAt }),
		cutAt(10), without(harness.HistoryReplaced), func(ev *harness.Evidence, b *book) {
			ev.CopiesAfter = []harness.DataCopy{}
			maps.DeleteFunc(b.final, func(_ string, k *harness.KeyState) bool { return k.ModRevision > lastOld })
		}), harness.Violated},
	{stillThere, "the cluster was rolled back to the backup, which the scenario allows", all(everyDiskLeft, cutAt(10), promising(check.CutAtSnapshot{}),
		func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision = 10 }), harness.Held},
	{stillThere, "the survivor's disk is left, and the ledger cannot be read", all(everyDiskLeft, func(_ *harness.Evidence, b *book) { b.opsErr = io.ErrUnexpectedEOF }), harness.Inconclusive},
	{stillThere, "only the backup that was fetched is there, and the survivor's writes are promised", all(withoutService(), restoring,
		promising(check.CutAtSurvivor{Host: "m1"})), harness.Violated},
	{stillThere, "the backup that was fetched is there", all(withoutService(), restoring), harness.Held},
	{onDisks, "only the backup that was fetched is there, and nothing may be lost", all(withoutService(), restoring), harness.Violated},
	{onDisks, "none answered, quorum was not seen to be lost, and no disk is left", all(withoutService(), onDisksOnly(), without(harness.QuorumLost)), harness.Violated},
	{onDisks, "quorum was kept, and only the backup that was fetched is there", all(withoutService(), restoring, without(harness.QuorumLost)), harness.Violated},
	{stillThere, "the backup that was fetched is gone", all(withoutService(), restoring, inTheEnd(vanished)), harness.Violated},
	{stillThere, "the backup that was fetched cannot be looked at", all(withoutService(), restoring, inTheEnd(untold)), harness.Inconclusive},
	{stillThere, "the backup is gone, and the cluster serves", all(restoring, inTheEnd(vanished)), harness.Held},
	{stillThere, "the backup was restored a second time", all(restoring, func(_ *harness.Evidence, b *book) { delete(b.final, "g2/probe/k0") }), harness.Held},
	{stillThere, "real hosts have the backup", all(withoutService(), placed(check.CutAtSnapshot{})), harness.Held},
	{stillThere, "real hosts have only the backup, and nothing may be lost", all(withoutService(), placed(check.NothingLost{})), harness.Violated},
	{stillThere, "the procedure never began", without(harness.ProcedureBegan), harness.Inconclusive},
	{stillThere, "the cluster serves more than the promised backup", all(promising(check.CutAtSnapshot{}), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision = 10 }), harness.Held},
	{stillThere, "real hosts have the backup from before a deletion", all(withoutService(), placed(undone)), harness.Held},
	{stillThere, "the backup was fetched only before the procedure", all(withoutService(), placed(check.CutAtSnapshot{}), func(ev *harness.Evidence, _ *book) { ev.Cluster = "" }), harness.Violated},
	{stillThere, "the fetch of the backup failed", all(onlyBackupLeft, func(ev *harness.Evidence, _ *book) { ev.Fetches[0].Problem = "it is truncated" }), harness.Violated},
	{stillThere, "the backup was never verified", all(onlyBackupLeft, func(ev *harness.Evidence, _ *book) { ev.Backups[0].Verified = false }), harness.Inconclusive},
	{stillThere, "the backup is from after a deletion", all(onlyBackupLeft, func(ev *harness.Evidence, _ *book) { ev.Deletion = &harness.Deletion{Revision: 10} }), harness.Inconclusive},
	{stillThere, "nobody looked at the backup in the end", all(onlyBackupLeft, func(ev *harness.Evidence, _ *book) { ev.KeptAfter = nil }), harness.Inconclusive},
	{stillThere, "nobody looked at a newer backup", all(onlyBackupLeft, alsoBackup(backup("b2", struckAt+1))), harness.Held},
	{stillThere, "only an older backup is gone", all(onlyBackupLeft, alsoBackup(backup("b0", time.Second)), harmed("b0")), harness.Held},
	{stillThere, "only a member that answered with less has data", all(withoutService(onM2), func(ev *harness.Evidence, _ *book) {
		ev.Survivors = append(ev.Survivors, harness.SurvivorRead{Host: "m2", Revision: lastOld - 1})
	}), harness.Violated},
	{stillThere, "quorum was kept, and only a member that did not answer has data", all(withoutService(onM2), without(harness.QuorumLost)), harness.Violated},
	{stillThere, "only a bumped database is left", withoutService(harness.DataCopy{Host: "m1", Path: "/db", Revision: 1e9 + lastOld}), harness.Inconclusive},
}

var onlyBackupLeft = all(withoutService(), restoring)

func alsoBackup(b harness.Backup) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Backups = append(ev.Backups, b) }
}
