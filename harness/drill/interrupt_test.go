package drill_test

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/reports"
)

// A step is stopped in the middle, its host loses its power, and the procedure starts again. It does not get through a
// second time, and the data are still there.
func TestInterruptedProcedure(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := crash()
	s.Recover = stepList{
		{Name: "make a directory", On: harness.Everyone, Do: harness.Script("mkdir /root/begun")},
		{Name: "work", On: harness.Everyone, Do: harness.Script("sleep 60")},
	}
	s.Promises = append(s.Promises, check.ProcedureCompleted{})
	at := harness.Interruption{Step: 2, After: 200 * time.Millisecond, Power: true}
	report, err := r.run(t.Context(), t, s, drill.Options{Interrupt: at, KeepData: true})
	if err != nil {
		t.Fatal(err)
	}
	i := report.Interruption
	if i == nil || i.Outcome != reports.DataStillThere || i.Name != "work" || i.At == 0 || report.Verdict != harness.Violated {
		t.Errorf("got %s: %+v, want a violated drill that was interrupted at the step work, with its data intact", report.Verdict, i)
	}
	says(t, i.Detail, "in the second run step 1 (make a directory) on m1 exited with status 1")
	if power := r.evidence(t).Power; len(power) < 2 || power[len(power)-2].On || !power[len(power)-1].On {
		t.Errorf("the host did not go off and on: %+v", power)
	}
	dataOf(t, r.latest(t), "m1")
}

// No member answers after the strike, and the second run finds the host on.
func TestInterruptedAfterAPowerFailure(t *testing.T) {
	t.Parallel()
	s := crash()
	s.Break, s.OldHostsReturn = []harness.Fault{fault.PowerOff{Who: harness.Everyone}}, true
	s.Premises = []harness.Check{check.HostsWereOff{Who: harness.Everyone}}
	s.Recover = stepList{{Name: "power on", On: harness.Everyone, Do: harness.PowerOn{}}}
	report, err := newRig(t).run(t.Context(), t, s, drill.Options{Interrupt: harness.Interruption{Step: 1}})
	if err != nil || report.Interruption.Outcome != reports.Converges {
		t.Errorf("got %+v, %v, want a recovery that converges", report.Interruption, err)
	}
}

// No member answers from the strike to the end, so only the disk shows that the data are still there.
func TestInterruptedRecoveryWithoutAnAnswerIsJudgedByTheDisk(t *testing.T) {
	t.Parallel()
	s := stopped()
	s.Recover = stepList{{Name: "make a directory", On: harness.Everyone, Do: harness.Script("mkdir /root/begun")}}
	report, err := newRig(t).run(t.Context(), t, s, drill.Options{Interrupt: harness.Interruption{Step: 1}})
	if err != nil || report.Interruption.Outcome != reports.DataStillThere {
		t.Errorf("got %+v, %v, want the data to be still there", report.Interruption, err)
	}
}

// A runbook ends before the command that follows the interruption, and runs again from the beginning.
func TestInterruptedRunbook(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := byHand(t, `
set -e
firedrill host exec m1 -- ls /
firedrill host exec m1 -- mkdir -p /root/first
firedrill host exec m1 -- mkdir -p /root/first
firedrill host exec m1 -- ls /root
firedrill host exec m1 -- mkdir /root/second
`)
	report, err := r.run(t.Context(), t, s, drill.Options{Interrupt: harness.Interruption{Step: 1}})
	if err != nil {
		t.Fatal(err)
	}
	if i := report.Interruption; i == nil || i.Outcome != reports.Converges || i.Name != "mkdir -p /root/first" {
		t.Errorf("got %s: %+v, want convergence after an interruption at the first mkdir", report.Verdict, i)
	}
	var typed []string
	for _, s := range report.Steps {
		if s.By != "" {
			typed = append(typed, s.Name)
		}
	}
	once := []string{"ls /", "mkdir -p /root/first", "mkdir -p /root/first", "ls /root"}
	if diff := cmp.Diff(append(append([]string{}, once...), append(once, "mkdir /root/second")...), typed); diff != "" {
		t.Errorf("commands (-want +got):\n%s", diff)
	}
}

func TestImpossibleInterruptionsAreRefused(t *testing.T) {
	s := crash()
	for _, c := range []struct {
		steps stepList
		at    harness.Interruption
		says  string
	}{
		{nil, harness.Interruption{Step: 1}, "no recovery steps to interrupt"},
		{stepList{startAgain}, harness.Interruption{Step: 2}, "because its last step is 1"},
		{stepList{{Name: "announce", Do: harness.Announce{}}}, harness.Interruption{Step: 1, Power: true}, "does not run on a host"},
		{stepList{{Name: "announce", Do: harness.Announce{}}}, harness.Interruption{Step: 1, After: time.Second}, "does not run a command"},
	} {
		if s.Recover = c.steps; c.steps == nil {
			s.Recover = nil
		}
		err := drill.Validate(s, drill.Options{Interrupt: c.at, AllowUnsafeRunbook: true})
		if !errors.Is(err, drill.ErrUnsuited) {
			t.Errorf("%s: got %v, want ErrUnsuited", c.at, err)
			continue
		}
		says(t, err.Error(), c.says)
	}
}
