package drill_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// The step that restarts the components restarts what long-lived clients hold,
// and their records are in the evidence.
func TestAProcedureRestartsTheComponents(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := stopped(harness.Step{Name: "restart the components", Do: harness.RestartComponents{}})
	s.Promises = append(s.Promises, check.CachesFresh{})
	report := r.held(t, s, drill.Options{})
	says(t, report.Findings[len(report.Findings)-1].Detail, "client 1 has all", "the client reloaded its cache (restarted) at")
	says(t, read(t, r.latest(t), "transcript.txt"), "$ firedrill restart-components")
	var ev harness.Evidence
	if err := json.Unmarshal([]byte(read(t, r.latest(t), "evidence.json")), &ev); err != nil {
		t.Fatal(err)
	}
	if len(ev.Caches) != 2 {
		t.Fatalf("got %+v, want 2 caches", ev.Caches)
	}
	step := ev.Steps[len(ev.Steps)-1]
	for _, c := range ev.Caches {
		if len(c.Lists) != 2 || c.Lists[1].Reason != harness.CacheRestarted || c.Lists[1].At < step.At || c.Lists[1].At > step.At+step.Took {
			t.Errorf("got %+v, restarted by %+v, want a second list during that step", c, step)
		}
	}
}

// A component that cannot come up because etcd does not serve is the procedure's
// failure.
func TestFailedRestartOfComponentsFailsTheProcedure(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := stopped()
	s.Recover = stepList{{Name: "restart the components", Do: harness.RestartComponents{}}, startAgain, awaitServe}
	s.Promises = []harness.Check{check.ProcedureCompleted{}}
	report, err := r.run(t.Context(), t, s, drill.Options{Within: 2 * time.Second, Patience: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	f := report.Findings[1]
	want := harness.Violated
	if strings.Contains(f.Detail, "this machine was overloaded") { // by the drills of other tests
		want = harness.Inconclusive
	}
	if report.Verdict != want {
		t.Fatalf("got the verdict %s with the finding %+v, want %s", report.Verdict, f, want)
	}
	says(t, f.Detail, "step 1 (restart the components) did not finish within the time limit of 2s")
}

// Without a control plane, a component that was stopped and started lists again. One that is left stopped violates
// components-running.
func TestStoppedComponentsListAgainOrViolate(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	stop := harness.Step{Name: "stop the controllers", Do: harness.StopControllers{}}
	s := stopped(stop, harness.Step{Name: "start them", Do: harness.StartControllers{}}, stop)
	s.Promises = []harness.Check{check.CachesFresh{}, check.ComponentsRunning{}}
	report, err := r.run(t.Context(), t, s, drill.Options{})
	if err != nil || report.Verdict != harness.Violated {
		t.Fatalf("got %s, %v, want the verdict violated", report.Verdict, err)
	}
	last := report.Findings[len(report.Findings)-2:]
	says(t, last[0].Detail, "client 2 has all", "the client reloaded its cache (restarted) at")
	says(t, last[1].Detail, "the recovery left kube-controller-manager and kube-scheduler stopped")
}
