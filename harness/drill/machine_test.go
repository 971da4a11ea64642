package drill

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// What stalls while a dataset is made, or while what came back is read, spoils no
// figure of the recovery.
func TestStallsOutsideTheOutageLeaveFiguresFit(t *testing.T) {
	at := func(s int) time.Duration { return time.Duration(s) * time.Second }
	slowFsync := func(second int) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			ev.Machine.FsyncWorst = time.Second
			ev.Machine.BusyPeriods = []harness.BusyPeriod{{From: at(second), To: at(second + 1), Stalled: true, Disk: true}}
		}
	}
	crowded := func(ev *harness.Evidence) {
		ev.Machine.BusyPeriods = []harness.BusyPeriod{{From: at(15), To: at(75), Slowdown: 10}}
	}
	restoring := func(seconds int, alter func(*harness.Evidence)) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			ev.Marks[harness.QuorumLost] = at(11)
			ev.Marks[harness.ProcedureBegan] = at(15)
			ev.Marks[harness.HistoryReplaced] = at(15 + seconds)
			ev.Marks[harness.Settled] = at(100)
			alter(ev)
		}
	}
	for name, c := range map[string]struct {
		stall time.Duration
		alter func(*harness.Evidence)
		fit   bool
	}{
		"while it was preloaded": {at(2), nil, true},
		"while it was read":      {at(40), nil, true},
		"in the outage":          {at(12), nil, false},
		"at the strike":          {at(10), nil, false},
		"at the settling":        {at(20), nil, false},
		"it never settled":       {at(2), func(ev *harness.Evidence) { delete(ev.Marks, harness.Settled) }, false},
		"by a slow disk":         {at(2), func(ev *harness.Evidence) { ev.Machine.FsyncWorst = time.Second }, false},
		"by an early fsync":      {at(2), slowFsync(3), true},
		"by an fsync meanwhile":  {at(2), slowFsync(12), false},
		"older evidence":         {at(2), func(ev *harness.Evidence) { ev.Machine.Stalls = nil }, false},
		"it was never too busy":  {at(2), func(ev *harness.Evidence) { ev.Machine.Unfit = "" }, false},

		"for 5% of a restore":      {at(2), restoring(20, slowFsync(12)), true},
		"for more of a restore":    {at(2), restoring(19, slowFsync(12)), false},
		"in a slowed restore":      {at(30), restoring(60, crowded), false},
		"twice in a restore":       {at(30), restoring(20, slowFsync(12)), false},
		"at an unknown time":       {at(2), restoring(60, func(ev *harness.Evidence) { ev.Machine.FsyncWorst = time.Second }), false},
		"while the cluster served": {at(30), restoring(60, func(ev *harness.Evidence) { delete(ev.Marks, harness.QuorumLost) }), false},
	} {
		ev := &harness.Evidence{
			Marks:   map[harness.Mark]time.Duration{harness.Struck: at(10), harness.Settled: at(20)},
			Machine: harness.MachineRecord{StallWorst: time.Second, Stalls: []harness.Stall{{At: c.stall, Late: time.Second}}, Unfit: "too busy"},
		}
		if c.alter != nil {
			c.alter(ev)
		}
		if got := timingsAreValid(ev.Machine, ev.Marks); got != c.fit {
			t.Errorf("it stalled %s: got timingsAreValid=%v, want %v", name, got, c.fit)
		}
	}
}

func TestOnlyADelayBeforeItExplainsAMissedDeadline(t *testing.T) {
	const began, ended = 60 * time.Second, 120 * time.Second
	for name, c := range map[string]struct {
		busy harness.BusyPeriod
		want bool
	}{
		"a long stall in an earlier part": {harness.BusyPeriod{To: began, Stalled: true}, false},
		"a short stall":                   {harness.BusyPeriod{From: ended - time.Second, To: ended, Stalled: true}, false},
		"a long stall at the end":         {harness.BusyPeriod{From: ended - 10*time.Second, To: ended, Stalled: true}, true},
		"little CPU for most of the part": {harness.BusyPeriod{From: began, To: ended - 15*time.Second, Slowdown: 5}, true},
	} {
		m := harness.MachineRecord{Stalls: []harness.Stall{}, BusyPeriods: []harness.BusyPeriod{c.busy}, Unfit: "too busy"}
		if _, got := delayBeforeDeadline(m, began, ended); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

type seenLoad struct {
	quiet   bool
	warning string
}

func (l seenLoad) IsQuiet() bool   { return l.quiet }
func (l seenLoad) Warning() string { return l.warning }

func TestOnlyOtherLoadMakesALargeRestoreUnreliable(t *testing.T) {
	marks := map[harness.Mark]time.Duration{harness.Struck: 10 * time.Second, harness.Settled: 100 * time.Second}
	stall := harness.BusyPeriod{From: 20 * time.Second, To: 40 * time.Second, Stalled: true}
	crowd := harness.BusyPeriod{To: 100 * time.Second, Slowdown: 10}
	for name, c := range map[string]struct {
		busy         harness.BusyPeriod
		others       seenLoad
		isLarge, fit bool
	}{
		"its own stall":                  {stall, seenLoad{quiet: true}, true, true},
		"its own threads":                {crowd, seenLoad{quiet: true}, true, true},
		"a stall of unknown origin":      {stall, seenLoad{}, true, false},
		"a stall with little data":       {stall, seenLoad{quiet: true}, false, false},
		"threads of unknown origin":      {crowd, seenLoad{}, false, false},
		"other programs without a stall": {harness.BusyPeriod{}, seenLoad{warning: "busy"}, true, false},
	} {
		m := harness.MachineRecord{Stalls: []harness.Stall{}, BusyPeriods: []harness.BusyPeriod{c.busy}, Unfit: "too busy"}
		rateTimings(&m, marks, c.others, c.isLarge)
		if m.OwnLoad != c.fit {
			t.Errorf("%s: got OwnLoad=%t, want %t", name, m.OwnLoad, c.fit)
		}
		if m.FiguresFit != c.fit || (c.fit && m.OtherLoad != "") {
			t.Errorf("%s: got FiguresFit=%t and OtherLoad=%q, want FiguresFit=%t", name, m.FiguresFit, m.OtherLoad, c.fit)
		}
	}
}
