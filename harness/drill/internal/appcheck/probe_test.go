package appcheck

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// answer returns the result of a command in a second of the test.
type answer func(second int) (harness.Output, error)

func newRecorder(t *testing.T) *record.Recorder {
	recorder := &record.Recorder{}
	NewWithT(t).Expect(recorder.Open(t.TempDir(), "test", time.Now(), nil)).To(Succeed())
	t.Cleanup(func() { recorder.Close() })
	recorder.Passwords.Learn("PGPASSWORD=made-up-secret psql")
	return recorder
}

// probeOf returns a probe that runs until the test ends.
func probeOf(t *testing.T, app layout.Application, at func(second int, command string) (harness.Output, error)) *Probe {
	app.Name, app.Host = "orders", "pg-1"
	recorder := newRecorder(t)
	shell := func(_ context.Context, command string, _ time.Duration) (harness.Output, error) {
		return at(int(recorder.Now()/time.Second), command)
	}
	p := New(app, recorder, shell, func(harness.RecordWrite) {})
	p.Begin()
	go p.Run(t.Context())
	return p
}

// runningProbe is probeOf for an application whose commands all have the same result.
func runningProbe(t *testing.T, at answer) *Probe {
	return probeOf(t, layout.Application{}, func(second int, _ string) (harness.Output, error) { return at(second) })
}

func passesIf(passes func(second int) bool) answer {
	return func(second int) (harness.Output, error) {
		if passes(second) {
			return harness.Output{Stdout: "primary\n  pg-1\n"}, nil
		}
		return harness.Output{ExitCode: 2, Stderr: "trying\nmade-up-secret is refused\n"}, nil
	}
}

func TestAwaitTrustsOnlySteadyChecksAfterTheLease(t *testing.T) {
	const lease, timeout = 30 * time.Second, time.Minute
	hangs := func(int) (harness.Output, error) {
		return harness.Output{ExitCode: exitTimedOut, Duration: checkTimeout}, nil
	}
	isOff := func(int) (harness.Output, error) { return harness.Output{}, harness.ErrHostOff }
	for _, c := range []struct {
		name    string
		answer  answer
		status  harness.ApplicationStatus
		seconds int
		text    string
	}{
		{"always works", passesIf(func(int) bool { return true }), harness.ApplicationUp, 30, "primary pg-1"},
		{"comes back at the last moment", passesIf(func(s int) bool { return s >= 90 }), harness.ApplicationUp, 93, "primary pg-1"},
		{"works until its lease ends", passesIf(func(s int) bool { return s < 29 }), harness.ApplicationDown, 90, "exits with status 2"},
		{"keeps crashing", passesIf(func(s int) bool { return s%3 > 0 }), harness.ApplicationDown, 90, "is refused"},
		{"hangs", hangs, harness.ApplicationDown, 90, "does not finish within 10 s"},
		{"has no host", isOff, harness.ApplicationUnseen, 90, "its host pg-1 is powered off"},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := runningProbe(t, c.answer)
			p.baseline = "primary pg-1"
			waited := p.Await(t.Context(), harness.AfterRecovery, lease, timeout)
			NewWithT(t).Expect(waited).To(And(
				HaveField("Status", c.status), HaveField("Until", BeNumerically("~", time.Duration(c.seconds)*time.Second, interval/2)),
				HaveField("Text", And(ContainSubstring(c.text), Not(ContainSubstring("made-up-secret")))),
			), c.name)
		})
	}
}

func TestTheLastFailedCheckOfAnOutageIsRecorded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := runningProbe(t, passesIf(func(s int) bool { return s >= 5 }))
		p.Await(t.Context(), harness.BeforeStrike, 0, time.Minute)
		NewWithT(t).Expect(p.recorder.Evidence().Applications[0].States).To(HaveExactElements(
			HaveField("Status", harness.ApplicationDown),
			And(HaveField("Status", harness.ApplicationDown), HaveField("At", 4*time.Second)),
			HaveField("Status", harness.ApplicationUp),
		))
	})
}

func TestFailedCommandBeforeTheStrikeIsAProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := runningProbe(t, passesIf(func(int) bool { return false }))
		NewWithT(t).Expect(p.RunBeforeStrike(t.Context(), "data-lost")).To(HavePrefix("its before-strike command on pg-1 exits with status 2"))
	})
}
