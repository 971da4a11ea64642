package drill_test

import (
	"context"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

var repair = onEveryone("repair the disk", "rm -f /var/lib && mkdir -p /var/lib")

// unborn is the smallest drill of a cluster that is struck while it is created:
// its only member cannot start until the disk is repaired.
func unborn(then ...harness.Step) harness.Scenario {
	s := crash()
	s.Name, s.Summary, s.AtBirth = "unborn", "the only member fails to start", true
	s.Break = []harness.Fault{fault.SpoilDisk{Who: harness.Everyone}}
	s.Premises = []harness.Check{check.FailedToStart{Who: harness.Everyone}}
	s.Recover = stepList(then)
	s.Promises = []harness.Check{
		check.ProcedureCompleted{}, check.MembersAre{Who: harness.Everyone}, check.ServiceRestored{}, check.NewWritesKept{}, check.DatasetIntact{},
	}
	return s
}

var announce = harness.Step{Name: "announce", Do: harness.Announce{Hosts: []string{"m1"}}}

// What precedes the procedure in other drills follows it, and what did not occur
// leaves nothing in the evidence.
func TestStrikeDuringBootstrapPrecedesTraffic(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	report := r.held(t, unborn(repair, awaitServe, announce), drill.Options{PreloadKeys: 250})
	ev := r.evidence(t)
	last := harness.Mark("")
	for _, m := range []harness.Mark{
		harness.Provisioned, harness.Struck, harness.TookEffect, harness.ProcedureBegan, harness.ProcedureEnded,
		harness.Booted, harness.TrafficBegan, harness.SteadyStateSeen, harness.Settled, harness.TrafficEnded, harness.Collected,
	} {
		if at, seen := ev.At(m); !seen || last != "" && at < ev.Marks[last] {
			t.Errorf("got %s at %v (seen: %v), and %s at %v, want the former to follow the latter", m, at, seen, last, ev.Marks[last])
		}
		last = m
	}
	for _, m := range []harness.Mark{harness.Detected, harness.QuorumLost, harness.HistoryReplaced, harness.Fetched, harness.Restored} {
		if at, seen := ev.At(m); seen {
			t.Errorf("got %s at %v, want no such mark", m, at)
		}
	}
	if len(ev.Before) > 0 || len(ev.Survivors) > 0 || ev.EtcdVersion == "" || len(ev.LeasesBefore) != 2 {
		t.Errorf("before the strike there was %+v, etcd %q, leases %+v, want no member or survivor, a version and 2 leases", ev.Before, ev.EtcdVersion, ev.LeasesBefore)
	}
	if ev.DatasetBefore == nil || ev.DatasetBefore.Keys != 250 || *ev.DatasetBefore != *ev.DatasetAfter {
		t.Errorf("preloaded %+v, found %+v, want the same 250 keys", ev.DatasetBefore, ev.DatasetAfter)
	}
	book, err := ledger.Open(r.latest(t), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	for o, err := range book.Operations() {
		if err != nil || o.Call < ev.Marks[harness.ProcedureEnded] {
			t.Fatalf("got %s: %v, want only operations after the procedure", o, err)
		}
	}
	if report.OutageUnmeasured == "" || report.Phases.Outage != 0 || len(report.Gaps) > 0 || report.Phases.Detection != 0 || report.Phases.Redundancy == 0 {
		t.Errorf("got %+v, %v, %q, want a time to redundancy, and no outage, gap or detection", report.Phases, report.Gaps, report.OutageUnmeasured)
	}
	if report.Loss == nil || report.Loss.LostWrites != 0 || report.Loss.AckedWrites == 0 {
		t.Errorf("got the loss %+v, want acknowledged writes and none lost", report.Loss)
	}
}

// Clients come whatever the procedure has made of it.
func TestClientsStartAfterAFailedBootstrap(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	report, err := r.run(t.Context(), t, unborn(onEveryone("give up", "exit 1")), drill.Options{PreloadKeys: 10, Patience: time.Second})
	if err != nil || report.Verdict != harness.Violated {
		t.Fatalf("got %s, %v, want the verdict violated", report.Verdict, err)
	}
	ev := r.evidence(t)
	for _, m := range []harness.Mark{harness.Booted, harness.Redundant, harness.SteadyStateSeen, harness.Settled} {
		if at, seen := ev.At(m); seen {
			t.Errorf("got %s at %v, want no such mark", m, at)
		}
	}
	if _, ran := ev.At(harness.TrafficBegan); !ran || ev.DatasetBefore != nil {
		t.Errorf("traffic ran: %v, preloaded %+v, want traffic and no dataset", ran, ev.DatasetBefore)
	}
	says(t, read(t, r.latest(t), "timeline.jsonl"), "m1 does not respond", "the new cluster is incomplete", "nothing is preloaded", "no steady state")
}

// A fault that lets every member start makes the drill mean nothing.
func TestHarmlessFaultDuringBootstrapIsInconclusive(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := unborn(awaitServe, announce)
	s.Break = []harness.Fault{blow(func(context.Context, harness.Strike) error { return nil })}
	report, err := r.run(t.Context(), t, s, drill.Options{Patience: time.Second})
	if err != nil || report.Verdict != harness.Inconclusive {
		t.Fatalf("got %s, %v, want the verdict inconclusive", report.Verdict, err)
	}
	says(t, read(t, r.latest(t), "timeline.jsonl"), "could not confirm that etcd fails to start", "m1 serves")
}
