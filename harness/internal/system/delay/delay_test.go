package delay

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

const ms = time.Millisecond

// stalls returns the record of a machine with these stalls, as a drill writes it.
func stalls(all ...harness.Stall) harness.MachineRecord {
	m := harness.MachineRecord{Stalls: append([]harness.Stall{}, all...)}
	for _, s := range all {
		if s.Late > StallLimit {
			m.Unfit = "a timer was late"
			m.BusyPeriods = append(m.BusyPeriods, harness.BusyPeriod{From: s.At - s.Late, To: s.At, Stalled: true})
		}
	}
	return m
}

// slowed adds a slowdown that lasts from second 0 to second 30.
func slowed(m harness.MachineRecord, factor int) harness.MachineRecord {
	m.BusyPeriods = append(m.BusyPeriods, harness.BusyPeriod{To: 30 * time.Second, Slowdown: factor})
	return m
}

// slowFsync returns the stored record of a machine with one slow fsync and no late timer.
func slowFsync(from, to time.Duration) harness.MachineRecord {
	var m harness.MachineRecord
	m.Unfit = "the disk was too busy"
	m.FsyncWorst = to - from
	m.BusyPeriods = []harness.BusyPeriod{{From: from, To: to, Stalled: true, Disk: true}}
	return m
}

func TestTheDelayBetweenSecond10And20(t *testing.T) {
	short := harness.Stall{At: 15000 * ms, Late: 400 * ms}
	long := harness.Stall{At: 15000 * ms, Late: 1200 * ms}
	for _, c := range []struct {
		name         string
		machine      harness.MachineRecord
		lost, slowed time.Duration
		explains     string
	}{
		{"a calm machine", stalls(harness.Stall{At: 15000 * ms, Late: StallLimit}), 0, 0, ""},
		{"stalls before and after", stalls(harness.Stall{At: 9900 * ms, Late: 5000 * ms}, harness.Stall{At: 26000 * ms, Late: 5000 * ms}), 0, 0, ""},
		{"a stall across the start", stalls(harness.Stall{At: 10500 * ms, Late: 5000 * ms}), 500 * ms, 0, "election"},
		{"a short stall", stalls(short), 400 * ms, 0, ""},
		{"a long stall", stalls(long), 1200 * ms, 0, "overrun timeout election"},
		{"a long stall without its period", harness.MachineRecord{Stalls: []harness.Stall{long}}, 1200 * ms, 0, "overrun timeout election"},
		{"half of the CPU", slowed(stalls(), 2), 0, 5000 * ms, "overrun deadline timeout"},
		{"starvation without a stall", slowed(stalls(), 50), 10000 * ms, 0, "overrun deadline timeout"},
		{"half of the CPU and a short stall", slowed(stalls(short), 2), 400 * ms, 4800 * ms, "overrun deadline timeout"},
		{"starvation and a stall", slowed(stalls(short), StarvedFactor), 10000 * ms, 0, "overrun deadline timeout"},
		{"a stall without its time", harness.MachineRecord{Unfit: "a timer was late", StallWorst: 300 * ms}, 0, 0, "overrun deadline timeout"},
		{"a slow fsync before", slowFsync(2000*ms, 9000*ms), 0, 0, ""},
		{"a slow fsync after", slowFsync(21000*ms, 29000*ms), 0, 0, ""},
		{"a slow fsync", slowFsync(12000*ms, 12600*ms), 600 * ms, 0, "election"},
		{"an fsync that takes most of the time", slowFsync(12000*ms, 19000*ms), 7000 * ms, 0, "overrun deadline timeout election"},
		{"a slow fsync without its time", harness.MachineRecord{Stalls: []harness.Stall{}, FsyncWorst: 600 * ms}, 0, 0, "overrun deadline timeout election"},
	} {
		d := Between(c.machine, 10*time.Second, 20*time.Second)
		if d.Lost != c.lost || d.Slowed != c.slowed {
			t.Errorf("%s: got %v lost and %v slowed, want %v and %v", c.name, d.Lost, d.Slowed, c.lost, c.slowed)
		}
		for failure, got := range map[string]bool{
			"overrun":  d.ExplainsOverrun(time.Second),
			"deadline": d.ExplainsDeadline(),
			"timeout":  d.ExplainsTimeout(),
			"election": d.ExplainsElection(time.Second),
		} {
			if want := strings.Contains(c.explains, failure); got != want {
				t.Errorf("%s explains the %s: got %t, want %t", c.name, failure, got, want)
			}
		}
	}
}

func TestTheLoadOfALargeRestoreIsNotExternal(t *testing.T) {
	for name, c := range map[string]struct {
		machine      harness.MachineRecord
		all, without time.Duration
	}{
		"a slow fsync":         {slowFsync(12000*ms, 19000*ms), 7000 * ms, 0},
		"half of the CPU":      {slowed(stalls(), 2), 5000 * ms, 0},
		"a late timer":         {stalls(harness.Stall{At: 19000 * ms, Late: 900 * ms}), 900 * ms, 0},
		"a suspended computer": {stalls(harness.Stall{At: 19000 * ms, Late: 8000 * ms}), 8000 * ms, 8000 * ms},
	} {
		for isOwn, want := range map[bool]time.Duration{false: c.all, true: c.without} {
			c.machine.OwnLoad = isOwn
			d := External(c.machine, 10*time.Second, 20*time.Second)
			if d.Lost+d.Slowed != want || d.Untimed != "" {
				t.Errorf("%s, with OwnLoad=%t: got %+v, want a delay of %v", name, isOwn, d, want)
			}
		}
	}
}

// The record's fields do not say by themselves whether a delay fell into the time of a failure.
func TestVerdictsAskThisPackageAboutTheMachine(t *testing.T) {
	forbidden := []string{"Unfit", "StallWorst", "WorstStall", "FsyncWorst"}
	for _, dir := range []string{"check", "rehearse", "internal/verdict/stored", "internal/verdict/lack", "internal/chaos/search"} {
		paths, err := filepath.Glob(filepath.Join("../../..", dir, "*.go"))
		if err != nil || len(paths) == 0 {
			t.Fatalf("got no files in %s: %v", dir, err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(file) {
				if field, is := node.(*ast.SelectorExpr); is && slices.Contains(forbidden, field.Sel.Name) {
					t.Errorf("%s reads %s, want a call of delay.Between", path, field.Sel.Name)
				}
			}
		}
	}
}
