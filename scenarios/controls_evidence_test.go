package scenarios

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// Doctor alters the evidence of a passed drill to simulate a bug in etcd or the harness. If it finds nothing to alter, the drill
// still passes, and the control fails.
type Doctor func(*harness.Evidence) error

func doctored() []Control {
	survivor := kubeadmForceNewCluster()
	snapshot := etcdSnapshotRestore()
	crash := dcosTaskCrash()
	replacement := dcosPodReplace()
	install := dcosInstallFailure()
	disconnected := rkeRestoreNewNodes()
	// Shortly after the newest backup, some keys are still unchanged.
	snapshot.Backups.Age = snapshot.Backups.Every / 10
	snapshot = withinPolicy(snapshot)
	snapshot.Promises = append(snapshot.Promises, check.BackupsKept{})    // as in a manual recovery
	survivor.Promises = append(survivor.Promises, check.DataStillThere{}) // as in an interrupted recovery
	survivor.Premises = append(survivor.Premises, check.WritesSuffered{})
	return []Control{
		{Name: "write-dropped", Summary: "an acknowledged write is missing, although later writes survived",
			Scenario: survivor, Catches: "cut-at-survivor", Doctor: dropWrite},
		{Name: "write-dropped-in-place", Summary: "an acknowledged write is missing after a restart in place",
			Scenario: crash, Catches: "nothing-lost", Doctor: dropWrite},
		{Name: "write-dropped-from-snapshot", Summary: "a write that was in the snapshot is missing",
			Scenario: snapshot, Catches: "cut-at-snapshot", Doctor: dropWrite},
		{Name: "value-nobody-wrote", Summary: "a key holds a value that no client wrote",
			Scenario: survivor, Catches: "cut-at-survivor", Doctor: alterValue},
		{Name: "delete-undone", Summary: "a deleted key has reappeared",
			Scenario: survivor, Catches: "cut-at-survivor", Doctor: undoDelete},
		{Name: "half-a-transaction", Summary: "a transaction wrote two keys, but one of them still has its old value",
			Scenario: crash, Catches: "nothing-lost", Doctor: halveTransaction},
		{Name: "answers-exchanged", Summary: "the revisions in the responses to two writes are swapped",
			Scenario: crash, Catches: "linearizable", Doctor: exchangeAnswers},
		{Name: "change-withheld", Summary: "the history has a change that no member sent to its watcher",
			Scenario: replacement, Catches: "watchers-agree", Doctor: edit(func(ev *harness.Evidence) {
				ev.Ledger = altered{Ledger: ev.Ledger, key: func(k *harness.KeyHistory) {
					k.Replayed = append(k.Replayed, harness.WatchEvent{Key: k.Key, Delete: true, Revision: ev.Watcher.Last})
				}}
			})},
		{Name: "new-write-lost", Summary: "the recovered cluster acknowledged a write and lost it",
			Scenario: snapshot, Catches: "cut-at-snapshot", Doctor: dropNewWrite},
		{Name: "dataset-altered", Summary: "the preloaded keys have changed",
			Scenario: crash, Catches: "dataset-intact", Doctor: edit(func(ev *harness.Evidence) { ev.DatasetAfter.Digest = "altered" })},
		{Name: "alarm-raised", Summary: "a member has a NOSPACE alarm",
			Scenario: survivor, Catches: "no-alarms", Doctor: edit(func(ev *harness.Evidence) { ev.After[2].Alarms = []string{"NOSPACE of the last member"} })},
		{Name: "member-does-not-serve", Summary: "m3 does not serve linearizable reads",
			Scenario: survivor, Catches: "every-member-serves", Doctor: edit(func(ev *harness.Evidence) { ev.After[2].Serves = false })},
		{Name: "lease-lost", Summary: "a lease is missing, so its keys never expire",
			Scenario: survivor, Catches: "leases-agree", Doctor: edit(func(ev *harness.Evidence) {
				ev.LeasesAfter[0].Remaining = -1
				ev.LeasesAfter[0].Keys = nil
			})},
		{Name: "lease-vanished-with-its-keys", Summary: "an unexpired lease and its keys are missing",
			Scenario: crash, Catches: "leases-agree", Doctor: vanishLease},
		{Name: "lease-without-its-keys", Summary: "a lease still exists, but its keys are missing",
			Scenario: survivor, Catches: "leases-agree", Doctor: stripLease},
		{Name: "quorum-never-lost", Summary: "no loss of quorum was observed",
			Scenario: survivor, Catches: "quorum-was-lost", Premise: true, Doctor: edit(func(ev *harness.Evidence) { delete(ev.Marks, harness.QuorumLost) })},
		{Name: "nobody-wrote", Summary: "no write was acknowledged before the fault",
			Scenario: survivor, Catches: "writes-were-acknowledged", Premise: true, Doctor: edit(func(ev *harness.Evidence) {
				ev.Ledger = altered{Ledger: ev.Ledger, op: func(o *harness.Operation) bool { return o.Kind != harness.WriteOp }}
			})},
		{Name: "nobody-suffered", Summary: "no probe failed after the fault",
			Scenario: survivor, Catches: "writes-suffered", Premise: true, Doctor: edit(func(ev *harness.Evidence) {
				ev.Ledger = altered{Ledger: ev.Ledger, op: func(o *harness.Operation) bool {
					return o.Return-o.Call < harness.GapThreshold && o.Outcome == harness.Acked
				}}
			})},
		{Name: "nothing-crashed", Summary: "no etcd exit was observed",
			Scenario: crash, Catches: "etcd-died", Premise: true, Doctor: edit(func(ev *harness.Evidence) { ev.Exits = nil })},
		{Name: "every-member-started", Summary: "no etcd failure was observed when the cluster was first created",
			Scenario: install, Catches: "failed-to-start", Premise: true, Doctor: edit(func(ev *harness.Evidence) { ev.Exits = nil })},
		{Name: "write-dropped-after-install", Summary: "the newly installed cluster lost an acknowledged write",
			Scenario: install, Catches: "new-writes-kept", Doctor: dropNewWrite},
		{Name: "host-never-lost", Summary: "no host loss was observed",
			Scenario: replacement, Catches: "hosts-were-lost", Premise: true, Doctor: edit(func(ev *harness.Evidence) { ev.Gone = nil })},
		{Name: "host-never-off", Summary: "no host power-off was observed",
			Scenario: disconnected, Catches: "hosts-were-off", Premise: true, Doctor: edit(func(ev *harness.Evidence) { ev.Power = nil })},
		{Name: "lost-member-still-listed", Summary: "the lost member is still in another member's member list",
			Scenario: replacement, Catches: "member-replaced", Doctor: listLost},
		{Name: "backups-older-than-told", Summary: "every backup started ten intervals earlier than the backup job reported",
			Scenario: snapshot, Catches: "loss-within-policy", Doctor: edit(func(ev *harness.Evidence) {
				for i := range ev.Backups {
					ev.Backups[i].Begun -= 10 * snapshot.Backups.Every
				}
			})},
		{Name: "backup-removed", Summary: "the newest backup is missing from the store after the recovery",
			Scenario: snapshot, Catches: "backups-kept", Doctor: removeBackup},
		{Name: "data-lost-for-good", Summary: "no member serves requests, and no host still has the data that the recovery started from",
			Scenario: survivor, Catches: "data-still-there", Doctor: edit(func(ev *harness.Evidence) {
				ev.CopiesAfter = []harness.DataCopy{}
				for i := range ev.After {
					ev.After[i].Serves = false
				}
			})},
		{Name: "broken-off-on-a-busy-machine", Summary: "the drill was aborted because the machine was overloaded",
			Scenario: crash, Catches: "machine-kept-up", Premise: true, Doctor: breakOff},
		{Name: "etcd-past-the-agent", Summary: "etcd ran in a system container, but firedrill's agent did not observe its start",
			Scenario: crash, Catches: "etcd-was-observed", Premise: true, Doctor: startUnobserved},
		{Name: "complication-missed", Summary: "a complication could not be injected because it had no target",
			Scenario: crash, Catches: "complication-struck", Premise: true, Doctor: missComplication},
		{Name: "schedule-ended-early", Summary: "etcd rejected a new member, so the rest of the schedule did not run",
			Scenario: crash, Catches: "schedule-played", Premise: true, Doctor: endScheduleEarly},
		{Name: "cache-keeps-what-is-gone", Summary: "a component was never notified, and its stale cache keeps a deleted key",
			Scenario: snapshot, Catches: "caches-fresh", Doctor: keepInCache},
	}
}

// edit returns a Doctor that cannot fail.
func edit(alter func(*harness.Evidence)) Doctor {
	return func(ev *harness.Evidence) error {
		alter(ev)
		return nil
	}
}

func breakOff(ev *harness.Evidence) error {
	premise, err := check.Store(harness.Premise, check.MachineKeptUp{})
	ev.Machine.GaveUp = "a 10 ms timer was late by 1.4 s"
	ev.Checks = append(ev.Checks, premise)
	return err
}

func startUnobserved(ev *harness.Evidence) error {
	premise, err := check.Store(harness.Premise, check.EtcdWasObserved{})
	ev.Unobserved = []string{"on m1 /opt/etcd runs"}
	ev.Checks = append(ev.Checks, premise)
	return err
}

func missComplication(ev *harness.Evidence) error {
	premise, err := check.Store(harness.Premise, check.ComplicationStruck{})
	ev.Complication = &harness.ComplicationRecord{Name: harness.HostDiskFull, Text: "no host is on"}
	ev.Checks = append(ev.Checks, premise)
	return err
}

func endScheduleEarly(ev *harness.Evidence) error {
	promise, err := check.Store(harness.Promise, check.SchedulePlayed{})
	ev.Schedule = &harness.ScheduleRecord{Planned: 2, Unfinished: "the schedule ended at event 1"}
	ev.Checks = append(ev.Checks, promise)
	return err
}

// altered is an operation log whose keys or operations are changed as they are read.
type altered struct {
	harness.Ledger
	key func(*harness.KeyHistory)
	op  func(*harness.Operation) (keep bool)
}

func (a altered) Keys() iter.Seq2[harness.KeyHistory, error] {
	return func(yield func(harness.KeyHistory, error) bool) {
		for h, err := range a.Ledger.Keys() {
			if err == nil && a.key != nil {
				a.key(&h)
			}
			if !yield(h, err) {
				return
			}
		}
	}
}

func (a altered) Operations() iter.Seq2[harness.Operation, error] {
	return func(yield func(harness.Operation, error) bool) {
		for o, err := range a.Ledger.Operations() {
			if err == nil && a.op != nil && !a.op(&o) {
				continue
			}
			if !yield(o, err) {
				return
			}
		}
	}
}

// alterKey changes the first key that matches.
func alterKey(ev *harness.Evidence, what string, suits func(harness.KeyHistory) bool, alter func(*harness.KeyHistory)) error {
	for h, err := range ev.Ledger.Keys() {
		if err != nil {
			return err
		}
		if suits(h) {
			chosen := h.Key
			ev.Ledger = altered{Ledger: ev.Ledger, key: func(h *harness.KeyHistory) {
				if h.Key == chosen {
					alter(h)
				}
			}}
			return nil
		}
	}
	return fmt.Errorf("the evidence contains no key %s", what)
}

// before reports whether an operation was acknowledged and effective well before the fault, so that every consistent cut contains
// it.
func before(ev *harness.Evidence, o harness.Operation) bool {
	limit := ev.Marks[harness.Struck]
	if b := newestBackup(ev); b != nil {
		limit = min(limit, b.Begun)
	}
	return o.Outcome == harness.Acked && o.Effective && o.Kind == harness.WriteOp && o.Return < limit
}

func newestBackup(ev *harness.Evidence) *harness.Backup {
	var newest *harness.Backup
	for i, b := range ev.Backups {
		if b.KeptAt(ev.Marks[harness.ProcedureBegan]) {
			newest = &ev.Backups[i]
		}
	}
	return newest
}

// settledPut reports whether the key's history has only acknowledged puts before the fault.
func settledPut(ev *harness.Evidence, h harness.KeyHistory, puts int) bool {
	if h.Final == nil || len(h.Ops) < puts {
		return false
	}
	for _, o := range h.Ops {
		if e, _ := o.EffectOn(h.Key); e.Delete || !before(ev, o) {
			return false
		}
	}
	return true
}

// dropWrite removes a key that has only puts, and whose surviving value is from before the fault.
func dropWrite(ev *harness.Evidence) error {
	return alterKey(ev, "that has only puts and a value from before the fault",
		func(h harness.KeyHistory) bool {
			isDelete := func(o harness.Operation) bool { e, _ := o.EffectOn(h.Key); return e.Delete }
			survived := func(o harness.Operation) bool { return o.Revision == h.Final.ModRevision && before(ev, o) }
			return h.Final != nil && !slices.ContainsFunc(h.Ops, isDelete) && slices.ContainsFunc(h.Ops, survived)
		},
		func(h *harness.KeyHistory) { h.Final = nil })
}

func alterValue(ev *harness.Evidence) error {
	return alterKey(ev, "that has only puts, all before the fault",
		func(h harness.KeyHistory) bool { return settledPut(ev, h, 1) },
		func(h *harness.KeyHistory) { h.Final = new(*h.Final); h.Final.Value++ })
}

func undoDelete(ev *harness.Evidence) error {
	return alterKey(ev, "whose last operation was a delete before the fault",
		func(h harness.KeyHistory) bool {
			if h.Final != nil || len(h.Ops) < 2 {
				return false
			}
			last := h.Ops[len(h.Ops)-1]
			put := h.Ops[len(h.Ops)-2]
			e, _ := last.EffectOn(h.Key)
			p, _ := put.EffectOn(h.Key)
			return e.Delete && !p.Delete && before(ev, last) && before(ev, put)
		},
		func(h *harness.KeyHistory) {
			put := h.Ops[len(h.Ops)-2]
			e, _ := put.EffectOn(h.Key)
			h.Final = &harness.KeyState{Key: h.Key, Value: e.Value, CreateRevision: put.Revision, ModRevision: put.Revision, Version: 1}
		})
}

// halveTransaction reverts one of two keys that a transaction wrote.
func halveTransaction(ev *harness.Evidence) error {
	return alterKey(ev, "that was last written by a two-key transaction before the fault",
		func(h harness.KeyHistory) bool {
			return settledPut(ev, h, 2) && len(h.Ops[len(h.Ops)-1].Effects) == 2
		},
		func(h *harness.KeyHistory) {
			old := h.Ops[len(h.Ops)-2]
			e, _ := old.EffectOn(h.Key)
			h.Final = new(*h.Final)
			h.Final.Value = e.Value
			h.Final.ModRevision = old.Revision
		})
}

func dropNewWrite(ev *harness.Evidence) error {
	ended := ev.Marks[harness.ProcedureEnded]
	return alterKey(ev, "that was first written after the procedure",
		func(h harness.KeyHistory) bool {
			if h.Final == nil || len(h.Ops) == 0 {
				return false
			}
			for _, o := range h.Ops {
				if e, _ := o.EffectOn(h.Key); e.Delete || o.Outcome != harness.Acked || !o.Effective || o.Kind != harness.WriteOp || o.Call < ended {
					return false
				}
			}
			return true
		},
		func(h *harness.KeyHistory) { h.Final = nil })
}

// exchangeAnswers swaps the revisions of the first two non-overlapping writes.
func exchangeAnswers(ev *harness.Evidence) error {
	var first *harness.Operation
	for o, err := range ev.Ledger.Operations() {
		switch {
		case err != nil:
			return err
		case !before(ev, o):
		case first == nil:
			first = &o
		case first.Return < o.Call:
			ev.Ledger = altered{Ledger: ev.Ledger, op: func(told *harness.Operation) bool {
				switch told.ID {
				case first.ID:
					told.Revision = o.Revision
				case o.ID:
					told.Revision = first.Revision
				}
				return true
			}}
			return nil
		}
	}
	return fmt.Errorf("the evidence contains no two non-overlapping writes")
}

// vanishLease removes the first live lease that has keys, together with its keys.
func vanishLease(ev *harness.Evidence) error {
	at := keyedLease(ev.LeasesAfter)
	if err := stripLease(ev); err != nil {
		return err
	}
	ev.LeasesAfter[at].Remaining = -time.Second
	ev.LeasesAfter[at].Granted = 0
	return nil
}

// stripLease removes the keys of the first live lease that has keys.
func stripLease(ev *harness.Evidence) error {
	at := keyedLease(ev.LeasesAfter)
	if at < 0 {
		return fmt.Errorf("the evidence contains no live lease with keys")
	}
	gone := ev.LeasesAfter[at].Found
	ev.LeasesAfter = slices.Clone(ev.LeasesAfter)
	ev.LeasesAfter[at].Keys = []string{}
	ev.LeasesAfter[at].Found = []string{}
	ev.Ledger = altered{Ledger: ev.Ledger, key: func(h *harness.KeyHistory) {
		if slices.Contains(gone, h.Key) {
			h.Final = nil
		}
	}}
	return nil
}

func keyedLease(views []harness.LeaseView) int {
	return slices.IndexFunc(views, func(l harness.LeaseView) bool { return l.Remaining >= 0 && len(l.Found) > 0 })
}

// removeBackup removes the newest backup at the end.
func removeBackup(ev *harness.Evidence) error {
	newest := newestBackup(ev)
	if newest == nil {
		return fmt.Errorf("the evidence contains no retained backup")
	}
	for i, k := range ev.KeptAfter {
		if k.Backup == newest.Name {
			ev.KeptAfter[i] = harness.KeptBackup{Backup: k.Backup, At: k.At, Missing: true}
			return nil
		}
	}
	return fmt.Errorf("backup %s was not inspected at the end of the drill", newest.Name)
}

// listLost puts a removed member back into the last host's list.
func listLost(ev *harness.Evidence) error {
	after := &ev.After[len(ev.After)-1]
	for _, was := range ev.Before {
		for _, m := range was.Members {
			if !slices.ContainsFunc(after.Members, func(is harness.Member) bool { return is.ID == m.ID }) {
				after.Members = append(slices.Clone(after.Members), m)
				return nil
			}
		}
	}
	return fmt.Errorf("none of the original members was removed")
}

// keepInCache adds a key that is not in the cluster to the last cache.
func keepInCache(ev *harness.Evidence) error {
	ev.Caches = slices.Clone(ev.Caches)
	last := &ev.Caches[len(ev.Caches)-1]
	last.Lists = last.Lists[:1]
	last.Compared = new(*last.Compared)
	last.Compared.Surplus++
	last.Compared.Differing = append(slices.Clone(last.Compared.Differing), ev.TrafficPrefix+"g0/w0/gone")
	return nil
}
