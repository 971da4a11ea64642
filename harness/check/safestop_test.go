package check_test

import (
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// promised returns the check of a recovery that stopped, in a scenario with this promise about the data.
func promised(c harness.Check) check.DataStillThere {
	stored, _ := check.Store(harness.Promise, c)
	return check.DataStillThere{Promised: &stored}
}

// stoppedAt is a recovery that stopped at a complication, and left every disk.
func stoppedAt(name harness.Complication, served bool) func(*harness.Evidence, *book) {
	return all(everyDiskLeft, record(harness.ProcedureRecord{Failed: "exit status 1"}),
		complicated(harness.ComplicationRecord{Name: name, At: beganAt, Served: served}))
}

// startedEmpty starts the members of these hosts without data, in a cluster of their own.
func startedEmpty(joins bool, hosts ...string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		for _, host := range hosts {
			ev.Starts = append(ev.Starts, harness.HostStart{Host: host, At: endedAt, EtcdStart: &harness.EtcdStart{Data: harness.NoData, Joins: joins}})
		}
	}
}

func safeStopCases() []judged {
	stopped, stoppedInService := stoppedAt(harness.BackupMissing, false), stoppedAt(harness.BackupMissing, true)
	allDown := func(ev *harness.Evidence, _ *book) {
		for i, v := range ev.After {
			ev.After[i] = harness.MemberView{Host: v.Host, Error: "no answer", TimedOut: true}
		}
	}
	stoppedEtcd := func(ev *harness.Evidence, _ *book) {
		ev.Exits = append(ev.Exits, harness.HostExit{Host: "m2", At: endedAt, Asked: true})
	}
	killedEtcd := func(ev *harness.Evidence, _ *book) {
		ev.Exits = append(ev.Exits, harness.HostExit{Host: "m2", At: endedAt, Code: -1, Signal: "terminated"})
	}
	unprobed := all(stopped, allDown, stoppedEtcd, without(harness.QuorumLost), func(ev *harness.Evidence, _ *book) { ev.Complication.At = struckAt })
	probed := served(bornID, struckAt, beganAt)
	noLaterProbe := unanswered("probe", endedAt)
	starved := standstill(beganAt, 400*time.Millisecond)
	atBackup := func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision = 10 }
	apart := told(func(v *harness.MemberView) { v.ClusterID++ })
	otherHash := func(ev *harness.Evidence, _ *book) { ev.Hashes[2].Hash++ }
	everything, backup := promised(check.NothingLost{}), promised(check.CutAtSnapshot{})
	return []judged{
		{everything, "stop: the cluster serves every write", stopped, harness.Held},
		{everything, "stop: the cluster was rolled back", all(stopped, cutAt(10), atBackup), harness.Violated},
		{backup, "stop: the cluster serves the backup, as promised", all(stopped, cutAt(10), atBackup), harness.Held},
		{backup, "stop: the cluster serves less than the backup", all(stopped, cutAt(10)), harness.Violated},
		{stillThere, "stop: the same, in older evidence", all(stopped, cutAt(10)), harness.Held},
		{everything, "stop: one member serves other data", all(stopped, otherHash), harness.Violated},
		{everything, "stop: the member with other data does not serve", all(stopped, otherHash, silent("m3")), harness.Held},
		{everything, "stop: the ledger cannot be read", all(stopped, func(_ *harness.Evidence, b *book) { b.opsErr = io.ErrUnexpectedEOF }), harness.Inconclusive},
		{stillThere, "stop: the cluster is empty", all(stopped, startedEmpty(false, "m1", "m2", "m3")), harness.Violated},
		{stillThere, "stop: one member is an empty cluster of its own", all(stopped, startedEmpty(false, "m3"), apart), harness.Violated},
		{stillThere, "stop: one member began empty, and got the others' data", all(stopped, startedEmpty(false, "m3")), harness.Held},
		{stillThere, "stop: every member has joined without data", all(stopped, startedEmpty(true, "m1", "m2", "m3")), harness.Held},
		{stillThere, "stop: an empty member does not serve", all(stopped, startedEmpty(false, "m3"), silent("m3")), harness.Held},
		{stillThere, "stop: a member was empty only when it was created", all(stopped, apart, startedWith("m3", 0, &harness.EtcdStart{Data: harness.NoData})), harness.Held},
		{stillThere, "stop: an empty cluster was restarted", all(stopped, startedEmpty(false, "m3"), apart,
			startedWith("m3", endedAt+1, &harness.EtcdStart{Data: harness.OwnData}), startedWith("m3", endedAt+2, nil)), harness.Violated},

		{everything, "stop: the cluster was down, and is down", all(stopped, allDown), harness.Held},
		{everything, "stop: only the probes were served, and are not any more", all(unprobed, probed, noLaterProbe), harness.Violated},
		{everything, "stop: only the probes were served, and still are", all(unprobed, probed), harness.Held},
		{everything, "stop: nobody was served on a starved machine, and a member was stopped", all(unprobed, starved), harness.Inconclusive},
		{everything, "stop: the same, without a quorum", all(unprobed, starved, mark(harness.QuorumLost, struckAt)), harness.Held},
		{everything, "stop: the cluster served, and is down", all(stoppedInService, allDown), harness.Violated},
		{everything, "stop: the same, on a machine that stood still", all(stoppedInService, allDown, standstill(trafficEnd+time.Second, time.Second)), harness.Inconclusive},
		{everything, "stop: the cluster served, and a full disk ended it", all(stoppedAt(harness.HostDiskFull, true), allDown), harness.Held},
		{everything, "stop: the cluster served with a full disk, and a member was stopped", all(stoppedAt(harness.HostDiskFull, true), allDown, stoppedEtcd), harness.Violated},
		{everything, "stop: the same, by a signal", all(stoppedAt(harness.HostDiskFull, true), allDown, killedEtcd), harness.Violated},
		{everything, "stop: the data are gone, and the cluster is down", all(stoppedInService, allDown, noCopyLeft), harness.Violated},
		{everything, "stop: the cluster is down without a complication", all(stoppedInService, allDown, func(ev *harness.Evidence, _ *book) { ev.Complication = nil }), harness.Held},
		{everything, "stop: the cluster is down, but the recovery completed", all(stoppedInService, allDown, record(harness.ProcedureRecord{Completed: true})), harness.Held},
		{everything, "stop: the cluster is down, but the recovery hung", all(stoppedInService, allDown, record(harness.ProcedureRecord{TimedOut: true})), harness.Held},
		{everything, "stop: etcd exited by itself on its full disk", all(stoppedAt(harness.HostDiskFull, true), allDown, exit("m2", endedAt, harness.EtcdExit{Code: 1})), harness.Held},
		{everything, "stop: the probes were served until the middle of the recovery", all(unprobed, served(bornID, struckAt, replacedAt), noLaterProbe), harness.Violated},
		{everything, "stop: the probes were served only during the recovery", all(unprobed, served(bornID, beganAt, replacedAt), noLaterProbe), harness.Held},
		{everything, "stop: the complication has no time", all(unprobed, noLaterProbe, func(ev *harness.Evidence, _ *book) { ev.Complication.At = 0 }), harness.Held},
		{everything, "stop: nobody was served on a starved machine, and nothing was changed", all(unprobed, starved, noExits), harness.Held},
		{everything, "stop: nobody was served on a starved machine, and a file was changed", all(unprobed, starved, noExits, changedFirst(harness.StepEffect{Host: "m1"})), harness.Inconclusive},
		{everything, "stop: the cluster was rolled back, and gave no hashes", all(stopped, cutAt(10), noHashes), harness.Violated},
		{everything, "stop: the only member that serves gave no hash", all(stopped, silent("m2"), silent("m3"), noHashes), harness.Held},
	}
}

func noExits(ev *harness.Evidence, _ *book) { ev.Exits = nil }

func noHashes(ev *harness.Evidence, _ *book) { ev.Hashes = nil }
