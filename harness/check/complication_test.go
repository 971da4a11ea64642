package check_test

import (
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func complicated(c harness.ComplicationRecord) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Complication = &c }
}

func did(step harness.StepRecord) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Steps = append(ev.Steps, step) }
}

var (
	struck   = check.ComplicationStruck{}
	fullDisk = complicated(harness.ComplicationRecord{Name: harness.HostDiskFull, Host: "m1", Text: "the disk of m1 is full", At: beganAt})
	m3Absent = all(complicated(harness.ComplicationRecord{Name: harness.HostUnreachable, Host: "m3", At: beganAt, Absent: true}),
		func(ev *harness.Evidence, _ *book) {
			ev.After = ev.After[:2]
		})
	wipedByStep = did(harness.StepRecord{Number: 3, Host: "m1", Name: "./clean", Place: "restore.sh:8", DataVanished: true})
	onM2        = harness.DataCopy{Host: "m2", Path: "/var/lib/etcd/member/snap/db", LogHead: "2a"}
	onM3        = harness.DataCopy{Host: "m3", Path: "/var/lib/etcd/member/snap/db", LogHead: "3a"}
	archive     = harness.DataCopy{Host: "m1", Path: "/root/etcd.tgz", Archive: true}
)

// laterDamaged adds a backup after b1, which the complication has cut off.
func laterDamaged(ev *harness.Evidence, _ *book) {
	ev.Backups = append(ev.Backups, harness.Backup{Name: "b2", Begun: 2001 * time.Millisecond, Verified: true, Revision: lastOld + 5, Bytes: 100})
	ev.KeptBegan = append(ev.KeptBegan, harness.KeptBackup{Backup: "b2", Bytes: 50})
	ev.KeptAfter = append(ev.KeptAfter, harness.KeptBackup{Backup: "b2", Missing: true})
	ev.Complication = &harness.ComplicationRecord{Name: harness.BackupDamaged, Backup: "b2", At: beganAt}
}

func noSurvivor(ev *harness.Evidence, _ *book) { ev.Survivors = nil }

var onDisks = check.DataStillThere{OnDisks: true}

// ofThree is a recovery that stopped, of three members that do not answer. It has left the data of these.
func ofThree(left ...harness.DataCopy) func(*harness.Evidence, *book) {
	return all(fullDisk, withoutService(), onDisksOnly(left...))
}

// onlyBumped is a recovery that has left one database, of this revision plus a bump. The backup lacks nine revisions.
func onlyBumped(revision, bump int64) func(*harness.Evidence, *book) {
	left := harness.DataCopy{Host: "m2", Path: "/db", Revision: revision + bump, UnbumpedRevision: revision}
	return all(fullDisk, withoutService(left), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision -= 9 })
}

var complicationCases = []judged{
	{struck, "the disk was full", fullDisk, harness.Held},
	{struck, "there was nothing to hit", complicated(harness.ComplicationRecord{Name: harness.HostDiskFull, Text: "no host is on"}), harness.Inconclusive},
	{struck, "the procedure never began", all(fullDisk, without(harness.ProcedureBegan)), harness.Inconclusive},
	{struck, "there was none", nothing, harness.Inconclusive},
	{struck, "it took effect too late", complicated(harness.ComplicationRecord{Name: harness.HostDiskFull, Text: "the disk of m1 is full", At: endedAt}), harness.Inconclusive},

	{check.CutAtSnapshot{}, "a complication damaged the newest backup, and the one before was restored", laterDamaged, harness.Held},
	{check.BackupsKept{}, "the backup that a complication damaged was removed", laterDamaged, harness.Held},
	{check.MembersAre{Who: harness.Everyone}, "a complication keeps m3 away", m3Absent, harness.Held},

	{stillThere, "complication: a step deleted the data, and the backup is there", all(fullDisk, withoutService(), restoring, wipedByStep), harness.Violated},
	{stillThere, "complication: no database is left", all(fullDisk, withoutService(), func(ev *harness.Evidence, _ *book) { ev.CopiesAfter = nil }), harness.Violated},
	{stillThere, "complication: a step deleted the data, and the cluster serves them", all(fullDisk, wipedByStep), harness.Held},
	{stillThere, "complication: only a restored backup is left, in older evidence", all(fullDisk, withoutService(harness.DataCopy{Host: "m2", Path: "/db", Revision: 1e9 + lastOld - 9}),
		func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision -= 9 }), harness.Violated},
	{stillThere, "complication: only a backup with a round bump is left", onlyBumped(lastOld-9, 1e9), harness.Violated},
	{stillThere, "complication: only a backup with another bump is left", onlyBumped(lastOld-9, 1<<30), harness.Violated},
	{stillThere, "complication: the survivor's data were restored with a bump", onlyBumped(lastOld, 1e9-9), harness.Held},
	{stillThere, "complication: a revision only looks like a bump", onlyBumped(1e9+lastOld-9, 0), harness.Inconclusive},
	{stillThere, "complication: there is a new archive", all(fullDisk, withoutService(archive), wipedByStep), harness.Inconclusive},
	{stillThere, "complication: there is an old archive", all(fullDisk, withoutService(archive), func(ev *harness.Evidence, _ *book) {
		ev.CopiesBegan = append(ev.CopiesBegan, archive)
	}), harness.Violated},
	{stillThere, "complication: the runbook fetched a file", all(fullDisk, withoutService(), wipedByStep,
		did(harness.StepRecord{Number: 2, Host: "m1", By: "restore.sh", Name: "copy /var/lib/etcd", CopiesOut: true})), harness.Inconclusive},
	{stillThere, "complication: quorum was kept, and another member has the data", all(fullDisk, withoutService(onM2), without(harness.QuorumLost)), harness.Held},
	{stillThere, "complication: quorum was kept, and only the damaged member has data", all(fullDisk, withoutService(onM2), without(harness.QuorumLost),
		func(ev *harness.Evidence, _ *book) { ev.Faults = []harness.FaultRecord{{Hosts: []string{"m2"}}} }), harness.Violated},
	{stillThere, "complication: no member answered, and the older backup is there", all(withoutService(), noSurvivor, laterDamaged), harness.Held},
	{stillThere, "complication: no member answered, and the older backup is gone", all(withoutService(), noSurvivor, inTheEnd(vanished), laterDamaged), harness.Violated},
	{stillThere, "complication: a deletion was undone by a restore", all(fullDisk, rightRestored, func(ev *harness.Evidence, _ *book) {
		ev.Checks = []harness.StoredCheck{{Kind: harness.Promise, Name: undone.Name(), Params: []byte("{}")}}
		ev.CopiesBegan, ev.CopiesAfter = []harness.DataCopy{{Host: "m1", LogHead: "1a"}}, nil
	}), harness.Held},
	{stillThere, "complication: the member that the deletion went through has the data", all(fullDisk, rightRestored, withoutService(onM2), without(harness.QuorumLost),
		func(ev *harness.Evidence, _ *book) { ev.Faults = []harness.FaultRecord{{Hosts: []string{"m2"}}} }), harness.Held},
	{stillThere, "complication: the data are gone, and the cluster lacks writes", all(fullDisk, everyDiskLeft, noCopyLeft, cutAt(10)), harness.Violated},
	{stillThere, "complication: neither the disks nor the ledger were read", all(fullDisk, func(_ *harness.Evidence, b *book) { b.opsErr = io.ErrUnexpectedEOF }), harness.Inconclusive},
	{stillThere, "complication: the drill ended before the search", all(wiped, without(harness.Collected), func(ev *harness.Evidence, _ *book) { ev.CopiesAfter = nil }), harness.Inconclusive},
	{stillThere, "complication: no step is known to have deleted the data", all(wiped, did(harness.StepRecord{Host: "m1"}), did(harness.StepRecord{Host: "m2", DataVanished: true})), harness.Violated},
	{stillThere, "complication: quorum was lost, and only a member that was behind has data", all(fullDisk, withoutService(onM2)), harness.Violated},
	{stillThere, "complication: quorum was kept, and the fault spared a member", all(quorumKeptAndM2Left, struckBy(harness.FaultRecord{Hosts: []string{"m1"}})), harness.Held},
	{stillThere, "complication: quorum was kept, and the fault hit every member", all(quorumKeptAndM2Left, struckBy(harness.FaultRecord{Hosts: []string{"m1", "m2"}})), harness.Violated},
	{stillThere, "complication: after a deletion, only a member that somebody damaged has data", all(quorumKeptAndM2Left, rightRestored, struckBy(harness.FaultRecord{Hosts: []string{"m2"}, By: "ann"})), harness.Violated},
	{stillThere, "complication: a bumped database matches only a failed backup", all(onlyBumped(lastOld-9, 1e9), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Verified = false }), harness.Inconclusive},
	{stillThere, "complication: a newer database has no bump", all(onlyBumped(lastOld+1, 0), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision = lastOld + 1 }), harness.Inconclusive},
	{stillThere, "complication: the runbook saved a snapshot on its machine", all(wiped, did(savedOnTheDesk)), harness.Inconclusive},
	{stillThere, "complication: the same, on real hosts", all(wiped, did(savedOnTheDesk), func(ev *harness.Evidence, _ *book) { ev.Cluster = "systemd" }), harness.Violated},
	{stillThere, "complication: the same, but it failed", all(wiped, did(savedOnTheDesk), func(ev *harness.Evidence, _ *book) { ev.Steps[2].Output.ExitCode = 1 }), harness.Violated},
	{stillThere, "complication: the runbook saved a snapshot on a host", all(wiped, did(savedOnTheDesk), func(ev *harness.Evidence, _ *book) { ev.Steps[2].CopiesOut = false }), harness.Violated},
	{stillThere, "complication: a documented step saved a snapshot", all(wiped, did(savedOnTheDesk), func(ev *harness.Evidence, _ *book) { ev.Steps[2].By = "" }), harness.Violated},
	{stillThere, "complication: the runbook saved nothing", all(wiped, typed), harness.Violated},

	{onDisks, "every write was on the disks, and only the backup is left", ofThree(harness.DataCopy{Host: "m1", Path: "/latest.db", Revision: lastOld}), harness.Violated},
	{onDisks, "every write was on the disks, and a newer database is left", ofThree(harness.DataCopy{Host: "m1", Path: "/new.db", Revision: lastOld + 1}), harness.Inconclusive},
	{onDisks, "every write was on the disks, and one of three is left", ofThree(onM2), harness.Inconclusive},
	{onDisks, "every write was on the disks, and two of three are left", ofThree(onM2, onM3), harness.Held},
	{onDisks, "every write was on the disks, and the member that answered was wiped", all(ofThree(onM2, onM3), func(ev *harness.Evidence, _ *book) {
		ev.Survivors = []harness.SurvivorRead{{Host: "m1", Revision: lastOld}}
	}), harness.Held},
	{members, "the host with the full disk is silent", all(fullDisk, silent("m1")), harness.Inconclusive},
	{members, "the absent host's new member has not started", m3AbsentAndListedAs("", "http://m3:2380"), harness.Held},
	{members, "another member than the absent one has not started", m3AbsentAndListedAs("", "http://m4:2380"), harness.Violated},
	{members, "a stranger has the absent host's address", m3AbsentAndListedAs("m9", "http://m3:2380"), harness.Violated},
}

var (
	wiped               = all(fullDisk, withoutService())
	quorumKeptAndM2Left = all(fullDisk, withoutService(onM2), without(harness.QuorumLost))
	savedOnTheDesk      = harness.StepRecord{Number: 3, By: "restore.sh", Name: "save", Command: "etcdctl snapshot save a.db", CopiesOut: true}
)

func noCopyLeft(ev *harness.Evidence, _ *book) { ev.CopiesAfter = []harness.DataCopy{} }

// m3AbsentAndListedAs keeps m3 away, and lets m1 list another member in its place.
func m3AbsentAndListedAs(name, peerURL string) func(*harness.Evidence, *book) {
	return all(sited, m3Absent, func(ev *harness.Evidence, _ *book) {
		ev.After[0].Members[2] = harness.Member{ID: 9, Name: name, PeerURLs: []string{peerURL}}
	})
}
