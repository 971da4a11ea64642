package check_test

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	spread        = check.BackupsSpread{}
	stoppedFirst  = check.StoppedBeforeRestore{}
	wipedReplaced = check.WipedMembersReplaced{}
)

func backupsOn(hosts ...string) func(*harness.Evidence, *book) {
	var files []harness.BackupFile
	for _, host := range hosts {
		files = append(files, harness.BackupFile{Host: host, Path: "/srv/backups/1.db"})
	}
	return jobFiles(files...)
}

func onlyOneLost(ev *harness.Evidence, _ *book) { delete(ev.Gone, "m2") }

// The moments of a restore on m1. Its step takes the old data away.
const (
	beforeSwap    = beganAt + 10*time.Millisecond
	swapBegins    = beganAt + 100*time.Millisecond
	swapEnds      = beganAt + 200*time.Millisecond
	afterSwap     = beganAt + 300*time.Millisecond
	restoredStart = beganAt + 3*time.Second
)

// swapped changes the data of m1, whose etcd has been down since the strike, and starts it from other data.
func swapped(changes ...harness.EffectChange) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Steps[1].At = swapBegins
		for _, change := range changes {
			ev.Effects = append(ev.Effects, harness.StepEffect{Step: 2, Host: "m1", At: swapEnds, Object: harness.ObjectData, Name: harness.DataDir, Change: change})
		}
		ev.Starts = []harness.HostStart{
			{Host: "m1", At: time.Millisecond, EtcdStart: &harness.EtcdStart{Data: harness.OwnData}},
			{Host: "m1", At: restoredStart, EtcdStart: &harness.EtcdStart{Data: harness.OtherData}},
		}
	}
}

func called(kind harness.SupervisorCallKind, at time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.SupervisorCalls = append(ev.SupervisorCalls, harness.SupervisorCall{Host: "m1", At: at, Kind: kind})
	}
}

// ranUntil lets the etcd of m1 survive the strike, and exit on request.
func ranUntil(at time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Exits[0] = harness.HostExit{Host: "m1", At: at, Asked: true}
	}
}

func restartedBySupervisor(ev *harness.Evidence, _ *book) { ev.Starts[1].Unasked = true }

// manifestRemovedBy lets a step move the manifest of m1 away. The drill learns of it after the exchange of the data.
func manifestRemovedBy(step int) func(*harness.Evidence, *book) {
	return all(called(harness.CallRemoveManifest, afterSwap), func(ev *harness.Evidence, _ *book) {
		ev.Effects = append(ev.Effects, harness.StepEffect{Step: step, Host: "m1", Object: harness.ObjectConfiguration, Change: harness.ChangeRemoved})
	})
}

func rebootedAfterSwap(ev *harness.Evidence, _ *book) {
	ev.Power = append(ev.Power, harness.PowerRecord{Host: "m1", At: afterSwap})
}

// cameBack starts the etcd of a host in the old history. It answers with this ID at the end, and had the ID 77.
func cameBack(at int, data harness.DataOrigin, id uint64) func(*harness.Evidence, *book) {
	return all(inPlace, func(ev *harness.Evidence, _ *book) {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: ev.Hosts[at], At: afterSwap, EtcdStart: &harness.EtcdStart{Data: data, Joins: true}})
		ev.Before[at].MemberID, ev.After[at].MemberID = 77, id
	})
}

var (
	dataReplaced     = swapped(harness.ChangeReplaced)
	bothStartedEmpty = all(cameBack(1, harness.NoData, 77), cameBack(2, harness.NoData, 77), mark(harness.HistoryReplaced, replacedAt))
)

func newEtcdStartedByHand(ev *harness.Evidence, _ *book) { ev.Starts[1].ByHand = true }

var luckCases = []judged{
	{spread, "only on the survivor", backupsOn("m1", "m1"), harness.Violated},
	{spread, "on as many hosts as are lost", backupsOn("m1", "m3"), harness.Violated},
	{spread, "on two hosts, and one is lost", all(backupsOn("m1", "m2"), onlyOneLost), harness.Held},
	{spread, "on one host, and another is lost", all(backupsOn("m2"), onlyOneLost), harness.Violated},
	{spread, "on every host", backupsOn("m1", "m2", "m3"), harness.Held},
	{spread, "also in a bucket", backupsOn("m1", ""), harness.Held},
	{spread, "on a host without etcd", backupsOn("vault"), harness.Held},
	{spread, "no files were listed", backupsOn(), harness.Inconclusive},
	{spread, "on two hosts, and the recovery destroys a second", all(backupsOn("m1", "m2"), goneAt("m2", beganAt+1)), harness.Held},

	{stoppedFirst, "nothing was restored", nothing, harness.Held},
	{stoppedFirst, "restored into another directory", all(swapped(harness.ChangeRemoved), ranUntil(restoredStart)), harness.Held},
	{stoppedFirst, "it exited on request", all(dataReplaced, ranUntil(beforeSwap)), harness.Held},
	{stoppedFirst, "it was down, and was told to stop", all(dataReplaced, called(harness.CallStop, beforeSwap)), harness.Held},
	{stoppedFirst, "it was down, and its manifest was removed", all(dataReplaced, called(harness.CallRemoveManifest, beforeSwap)), harness.Held},
	{stoppedFirst, "it was down, and was only started", all(swapped(harness.ChangeRemoved, harness.ChangeCreated), called(harness.CallStart, afterSwap)), harness.Violated},
	{stoppedFirst, "it was down, and was told to stop too late", all(dataReplaced, called(harness.CallStop, afterSwap), called(harness.CallStart, afterSwap)), harness.Violated},
	{stoppedFirst, "its crash loop found the data", all(dataReplaced, restartedBySupervisor), harness.Violated},
	{stoppedFirst, "it was asked for between two restarts", all(dataReplaced, called(harness.CallStop, beforeSwap), restartedBySupervisor), harness.Violated},
	{stoppedFirst, "it was told to stop, and a reboot started it", all(dataReplaced, called(harness.CallStop, beforeSwap), restartedBySupervisor, rebootedAfterSwap), harness.Held},
	{stoppedFirst, "it was told to stop, and a new kubelet started it",
		all(dataReplaced, called(harness.CallStop, beforeSwap), called(harness.CallStart, afterSwap), restartedBySupervisor), harness.Held},
	{stoppedFirst, "the removal of its manifest was seen late", all(dataReplaced, manifestRemovedBy(1)), harness.Held},
	{stoppedFirst, "its manifest was removed only to restart it", all(dataReplaced, manifestRemovedBy(3)), harness.Violated},
	{stoppedFirst, "the same step restarted it", all(dataReplaced, called(harness.CallRestart, swapBegins), ranUntil(swapEnds)), harness.Violated},
	{stoppedFirst, "it ran on after a stop that failed", all(dataReplaced, called(harness.CallStop, beforeSwap), ranUntil(restoredStart)), harness.Violated},
	{stoppedFirst, "no call was seen at all", dataReplaced, harness.Inconclusive},
	{stoppedFirst, "only a late stop was seen", all(dataReplaced, called(harness.CallStop, afterSwap)), harness.Inconclusive},
	{stoppedFirst, "only another host's start was seen", all(dataReplaced, calledOnM2(harness.CallStart)), harness.Inconclusive},
	{stoppedFirst, "only another host was told to stop", all(neverStopped, calledOnM2(harness.CallStop)), harness.Violated},
	{stoppedFirst, "only another host's etcd exited on request", all(neverStopped, exit("m2", beforeSwap, harness.EtcdExit{Asked: true})), harness.Violated},
	{stoppedFirst, "it crashed in time", all(neverStopped, exit("m1", beforeSwap, harness.EtcdExit{Code: 1})), harness.Violated},
	{stoppedFirst, "the fault had stopped it", all(neverStopped, ranUntil(struckAt)), harness.Violated},
	{stoppedFirst, "it exited on request just too late", all(neverStopped, ranUntil(afterSwap)), harness.Violated},
	{stoppedFirst, "another host's data were replaced", all(neverStopped, func(ev *harness.Evidence, _ *book) { ev.Effects[0].Host = "m2" }), harness.Held},
	{stoppedFirst, "only its configuration was replaced", all(neverStopped, func(ev *harness.Evidence, _ *book) { ev.Effects[0].Object = harness.ObjectConfiguration }), harness.Held},
	{stoppedFirst, "its data were only created", swapped(harness.ChangeCreated), harness.Held},
	{stoppedFirst, "its data were removed, and another directory was created", all(dataRefilled, func(ev *harness.Evidence, _ *book) { ev.Effects[1].Name = "/srv/etcd" }), harness.Held},
	{stoppedFirst, "its data were removed, and another host's were created", all(dataRefilled, func(ev *harness.Evidence, _ *book) { ev.Effects[1].Host = "m2" }), harness.Held},
	{stoppedFirst, "its own data were put back", all(neverStopped, func(ev *harness.Evidence, _ *book) { ev.Starts[1].Data = harness.OwnData }), harness.Held},
	{stoppedFirst, "it had started from other data before the step", all(neverStopped, func(ev *harness.Evidence, _ *book) { ev.Starts[1].At = beforeSwap }), harness.Held},
	{stoppedFirst, "it was never stopped, and the new etcd was started by hand", all(neverStopped, newEtcdStartedByHand), harness.Violated},
	{stoppedFirst, "it was told to stop, and the new etcd was started by hand", all(toldToStop, newEtcdStartedByHand), harness.Held},
	{stoppedFirst, "no call was seen, and the new etcd was started by hand", all(dataReplaced, newEtcdStartedByHand), harness.Inconclusive},
	{stoppedFirst, "it was told to stop, and other starts followed", all(toldToStop, startedWith("m2", beforeSwap, &harness.EtcdStart{}), startedWith("m1", afterSwap, nil)), harness.Held},
	{stoppedFirst, "it was told to stop on a new machine", all(toldToStop, noExits, goneAt("m1", struckAt)), harness.Held},
	{stoppedFirst, "it was told to stop after a power failure", all(toldToStop, noExits, switched(harness.PowerRecord{Host: "m1", At: struckAt})), harness.Held},
	{stoppedFirst, "it ran on while another host lost power", all(toldToStop, noExits,
		switched(harness.PowerRecord{Host: "m1", At: time.Second, On: true}), switched(harness.PowerRecord{Host: "m2", At: struckAt})), harness.Violated},
	{stoppedFirst, "its crash loop found the data, and another host rebooted", all(toldToStop, restartedBySupervisor, switched(harness.PowerRecord{Host: "m2", At: afterSwap})), harness.Violated},
	{stoppedFirst, "its crash loop found the data between two reboots", all(toldToStop, restartedBySupervisor,
		switched(harness.PowerRecord{Host: "m1", At: struckAt}), switched(harness.PowerRecord{Host: "m1", At: trafficEnd})), harness.Violated},
	{stoppedFirst, "its manifest was removed in time, and again later", all(dataReplaced, called(harness.CallRemoveManifest, beforeSwap), manifestRemovedBy(3)), harness.Held},
	{stoppedFirst, "its manifest was removed too late, after other changes", all(dataRefilled, manifestRemovedBy(3),
		changedFirst(harness.StepEffect{Host: "m2", Object: harness.ObjectConfiguration, Change: harness.ChangeRemoved}),
		changedFirst(harness.StepEffect{Host: "m1", Object: harness.ObjectConfiguration, Change: harness.ChangeModified})), harness.Violated},

	{wipedReplaced, "it joined with a new ID", cameBack(2, harness.NoData, 78), harness.Held},
	{wipedReplaced, "it kept its data", cameBack(0, harness.OwnData, 77), harness.Held},
	{wipedReplaced, "its data were moved away and back", cameBack(0, harness.OtherData, 77), harness.Held},
	{wipedReplaced, "a restore gave it the old ID", all(cameBack(0, harness.OtherData, 77), bothStartedEmpty), harness.Held},
	{wipedReplaced, "two started empty beside the survivor", bothStartedEmpty, harness.Violated},
	{wipedReplaced, "a lost host started empty", cameBack(2, harness.NoData, 77), harness.Violated},
	{wipedReplaced, "a lost host started from a copy", cameBack(1, harness.OtherData, 77), harness.Violated},
	{wipedReplaced, "the recovery wiped it", cameBack(0, harness.NoData, 77), harness.Violated},
	{wipedReplaced, "it does not answer", all(cameBack(2, harness.NoData, 77), silent("m3")), harness.Inconclusive},
	{wipedReplaced, "nobody was asked before", nobodyAskedBefore, harness.Inconclusive},
	{wipedReplaced, "nobody was asked afterwards", nobodyAskedAfter, harness.Inconclusive},
	{wipedReplaced, "its old ID was never seen", all(cameBack(2, harness.NoData, 77), silentBefore("m3")), harness.Inconclusive},
	{wipedReplaced, "two started empty in the old history, and the survivor is silent", all(bothStartedEmpty, inPlace, silent("m1")), harness.Violated},
	{wipedReplaced, "two began a new history, and the survivor is silent", all(bothStartedEmpty, silent("m1")), harness.Held},
	{wipedReplaced, "the survivor was forced into a new history", all(bothStartedEmpty, startedWith("m1", beganAt, &harness.EtcdStart{Data: harness.OwnData, Forced: true})), harness.Held},
	{wipedReplaced, "the survivor began a new history, in older evidence", all(bothStartedEmpty, startedWith("m1", beganAt, nil)), harness.Held},
	{wipedReplaced, "the survivor was empty only when it was created", all(bothStartedEmpty, startedWith("m1", 0, &harness.EtcdStart{Data: harness.NoData})), harness.Violated},
	{wipedReplaced, "it lost its log, and started from a copy", all(cameBack(0, harness.OtherData, 77), struckBy(harness.FaultRecord{Hosts: []string{"m1"}, LogRemoved: true})), harness.Violated},
	{wipedReplaced, "it crashed, and only another lost its log", all(cameBack(0, harness.OtherData, 77),
		struckBy(harness.FaultRecord{Hosts: []string{"m1"}}), struckBy(harness.FaultRecord{Hosts: []string{"m2"}, LogRemoved: true})), harness.Held},
}

var (
	dataRefilled = swapped(harness.ChangeRemoved, harness.ChangeCreated)
	neverStopped = all(dataReplaced, called(harness.CallStart, afterSwap))
	toldToStop   = all(dataReplaced, called(harness.CallStop, beforeSwap))
)

func calledOnM2(kind harness.SupervisorCallKind) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.SupervisorCalls = append(ev.SupervisorCalls, harness.SupervisorCall{Host: "m2", At: beforeSwap, Kind: kind})
	}
}

// changedFirst adds an effect of the first step.
func changedFirst(e harness.StepEffect) func(*harness.Evidence, *book) {
	e.Step = 1
	return func(ev *harness.Evidence, _ *book) { ev.Effects = slices.Insert(ev.Effects, 0, e) }
}
