package stored

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// exitOfTimeout is the status of timeout(1) when the time is up.
const exitOfTimeout = 124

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

// succeeded lets the step succeed, so that no step accounts for the last 20 s.
func succeeded(ev *harness.Evidence) *harness.Evidence {
	ev.Steps[0].Output = harness.Output{}
	return ev
}

// late moves the step to the runbook's end.
func late(ev *harness.Evidence) *harness.Evidence {
	ev.Steps[0].At = 80 * time.Second
	return ev
}

func killed(ev *harness.Evidence) *harness.Evidence {
	step := &ev.Steps[0]
	step.Output.ExitCode = 0
	step.Error = "its exit code is unknown"
	step.ExitUnknown = true
	return ev
}

func byTimeout(ev *harness.Evidence) *harness.Evidence {
	ev.Steps[0].Output.ExitCode = exitOfTimeout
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
			"an exit after a killed ssh":    gaveUp(killed(failedWith("restoring", stalled(50, 60)))),
			"an exit without a step":        gaveUp(succeeded(failedWith("", stalled(65, 80)))),
			"an exit before the step":       gaveUp(late(succeeded(failedWith("", stalled(65, 80))))),
			"an exit after timeout(1)":      gaveUp(byTimeout(failedWith("restoring", stalled(50, 60)))),
			"an exit long after a probe":    gaveUp(failedWith("no process found", stalled(65, 80))),
			"sudo on a busy machine":        failedWith(sudo, slowed(5, 50, 60)),
			"sudo on a slow disk":           unfit(failedWith(sudo)),
			"overdue after a timeout":       overdue(failedWith(deadline, stalled(50, 80))),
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
			"an exit after a calm wait": gaveUp(succeeded(failedWith("", stalled(30, 60)))),
			"sudo on a calm machine":    failedWith(sudo, stalled(0, 20)),
			"overdue, briefly starved":  overdue(failedWith("Error: member not found", stalled(50, 80))),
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

// At a complication a recovery may stop, but not because this machine has stopped it.
func TestAStarvedRecoveryThatStopsDoesNotHold(t *testing.T) {
	intact := []harness.Finding{{Check: "data-still-there", Kind: harness.Promise, Verdict: harness.Held}}
	if got := harness.Judge(excuseStarvation(failedWith(deadline, stalled(30, 60)), intact), false); got != harness.Inconclusive {
		t.Errorf("got %v, want inconclusive", got)
	}
}

func TestARunbookThatGoesOnAfterAStarvedCommandIsNotBlamed(t *testing.T) {
	repeated := failedWith(deadline, stalled(50, 60))
	repeated.Steps = append(repeated.Steps, harness.StepRecord{Number: 3, By: "r.sh", Command: repeated.Steps[0].Command, At: 61 * time.Second})
	withoutQuorum, restarted := failedWith(deadline, stalled(50, 60)), failedWith(deadline, stalled(50, 60))
	withoutQuorum.Marks[harness.QuorumLost] = 0
	restarted.Marks[harness.QuorumLost] = 0
	restarted.Starts = []harness.HostStart{{At: time.Second, EtcdStart: &harness.EtcdStart{}}}
	for name, c := range map[string]struct {
		ev            *harness.Evidence
		members, want harness.Verdict
	}{
		"a starved timeout":           {failedWith(deadline, stalled(50, 60)), harness.Violated, harness.Inconclusive},
		"one without a quorum":        {withoutQuorum, harness.Violated, harness.Violated},
		"one after etcd's restart":    {restarted, harness.Violated, harness.Inconclusive},
		"one that did no harm":        {failedWith(deadline, stalled(50, 60)), harness.Held, harness.Held},
		"one that succeeded later":    {repeated, harness.Violated, harness.Violated},
		"a timeout on a calm machine": {failedWith(deadline, stalled(0, 20)), harness.Violated, harness.Violated},
		"a mistake":                   {failedWith("Error: member not found", stalled(50, 60)), harness.Violated, harness.Violated},
	} {
		c.ev.Procedure = harness.ProcedureRecord{Completed: true}
		found := []harness.Finding{{Check: "members-are", Kind: harness.Promise, Verdict: c.members}}
		if got := harness.Judge(excuseStarvation(c.ev, found), false); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestStarvationDoesNotExcuseAnEtcdThatExitsAfterAnEarlierChange(t *testing.T) {
	const denied = "open /var/lib/etcd: permission denied"
	for name, c := range map[string]struct {
		started   time.Duration
		lastWords string
		want      harness.Verdict
	}{
		"started before the starved command": {20 * time.Second, denied, harness.Violated},
		"started after it":                   {70 * time.Second, denied, harness.Inconclusive},
		"ended by a timeout":                 {20 * time.Second, "context deadline exceeded", harness.Inconclusive},
	} {
		ev := failedWith(deadline, stalled(50, 60))
		ev.Steps = append([]harness.StepRecord{{Number: 1, By: "r.sh", Host: "m1", Command: "mv new /var/lib/etcd", At: time.Second}}, ev.Steps...)
		ev.Effects = []harness.StepEffect{{Step: 1, Host: "m1"}}
		ev.Starts = []harness.HostStart{{Host: "m1", At: c.started, EtcdStart: &harness.EtcdStart{}}}
		ev.Exits = []harness.HostExit{{Host: "m1", At: c.started + time.Second, EtcdExit: harness.EtcdExit{Code: 1}}}
		ev.After = []harness.MemberView{{Host: "m1"}}
		ev.Down = []harness.DownMember{{Host: "m1", LastWords: c.lastWords}}

		found := []harness.Finding{{Check: "every-member-serves", Kind: harness.Promise, Verdict: harness.Violated}}
		if got := harness.Judge(excuseStarvation(ev, found), false); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
