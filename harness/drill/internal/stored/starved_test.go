package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

const deadline = "Error: context deadline exceeded"

// failedWith returns the evidence of a runbook whose last step ran from second 30 to second 60, and printed an error.
func failedWith(output string, busy ...harness.BusyPeriod) *harness.Evidence {
	return &harness.Evidence{
		Marks: map[harness.Mark]time.Duration{harness.ProcedureBegan: 0, harness.ProcedureEnded: 80 * time.Second},
		Steps: []harness.StepRecord{{
			Number: 2, By: "r.sh", Command: "etcdctl get a", At: 30 * time.Second, Took: 30 * time.Second,
			Output: harness.Output{ExitCode: 1, Stderr: output},
		}},
		Procedure: harness.ProcedureRecord{Within: 80 * time.Second, Failure: &harness.StepFailure{Step: 2, ExitCode: 1, Output: output}},
		Machine:   harness.MachineRecord{BusyPeriods: busy},
	}
}

func stalled(from, to int) harness.BusyPeriod {
	p := slowed(0, from, to)
	p.Stalled = true
	return p
}

func slowed(factor, from, to int) harness.BusyPeriod {
	return harness.BusyPeriod{From: time.Duration(from) * time.Second, To: time.Duration(to) * time.Second, Slowdown: factor}
}

func gaveUp(ev *harness.Evidence) *harness.Evidence {
	ev.Procedure.Failure = &harness.StepFailure{Command: "exit 1", ExitCode: 1, Output: "sorry"}
	return ev
}

func overdue(ev *harness.Evidence) *harness.Evidence {
	ev.Procedure.TimedOut = true
	return ev
}

func unfit(ev *harness.Evidence) *harness.Evidence {
	ev.Machine.Unfit = "the disk was too busy"
	return ev
}

func brief(ev *harness.Evidence) *harness.Evidence {
	ev.Steps[0].Took = 1500 * time.Millisecond
	return ev
}

func TestOnlyATimeoutOnAStarvedMachineIsExcused(t *testing.T) {
	const sudo = "Timeout (12s) waiting for privilege escalation prompt: "
	for want, cases := range map[harness.Verdict]map[string]*harness.Evidence{
		harness.Inconclusive: {
			"a stall at the end":            failedWith(deadline, stalled(56, 60)),
			"a longer stall before the end": failedWith(deadline, stalled(46, 55)),
			"hardly any CPU":                failedWith(deadline, slowed(30, 50, 60)),
			"a discarded message":           failedWith("", stalled(50, 60)),
			"an exit after the timeout":     gaveUp(failedWith(deadline, stalled(50, 60))),
			"sudo on a busy machine":        failedWith(sudo, slowed(5, 50, 60)),
			"sudo on a slow disk":           unfit(failedWith(sudo)),
			"overdue, mostly starved":       overdue(failedWith("", slowed(30, 10, 60))),
		},
		harness.Violated: {
			"older evidence":            unfit(failedWith(deadline)),
			"a silent test that fails":  brief(failedWith("", stalled(30, 32))),
			"a busy machine":            failedWith(deadline, slowed(10, 0, 80), stalled(58, 59)),
			"stalls at other times":     failedWith(deadline, stalled(0, 45), stalled(60, 80)),
			"one stall, measured twice": failedWith(deadline, stalled(58, 60), slowed(99, 58, 60)),
			"a wrong flag":              failedWith("Error: unknown flag: --timeout", stalled(30, 60)),
			"an exit after a mistake":   gaveUp(failedWith("mv: cannot stat 'a'", stalled(30, 60))),
			"sudo on a calm machine":    failedWith(sudo, stalled(0, 20)),
			"overdue, briefly starved":  overdue(failedWith(deadline, stalled(50, 80))),
		},
	} {
		for name, ev := range cases {
			completed, err := check.Store(harness.Promise, check.ProcedureCompleted{})
			if err != nil {
				t.Fatal(err)
			}
			ev.Checks = []harness.StoredCheck{completed}
			ev.Procedure.Failed = "r.sh:3 failed"
			found, _, err := findings(ev)
			if got := harness.Judge(found, false); got != want || err != nil {
				t.Errorf("%s: got %v and %v, want %v", name, got, err, want)
			}
		}
	}
}

func TestStarvationExcusesNoHarm(t *testing.T) {
	lost := []harness.Finding{{Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Violated}}
	if got := harness.Judge(excuseStarvation(failedWith(deadline, stalled(30, 60)), lost), false); got != harness.Violated {
		t.Errorf("got %v, want violated", got)
	}
}
