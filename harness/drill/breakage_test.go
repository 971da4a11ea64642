package drill_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

// expectNoTimeout fails the test if a stage of the drill, or its teardown, ran into a time limit.
func expectNoTimeout(t *testing.T, err error) {
	t.Helper()
	if errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the drill to end before any time limit", err)
	}
}

// An etcd that does not start before the steady state is not waited for.
func TestEtcdThatNeverStartsIsAnError(t *testing.T) {
	t.Parallel()
	for arg, word := range map[string]string{
		"--listen-metrics-urls=bogus": `invalid value "bogus" for flag -listen-metrics-urls`,
		"--no-such-flag=1":            "flag provided but not defined: -no-such-flag",
		"--heartbeat-interval=5000":   "should be at least as 5 times as",
		"--log-level=info:":           "the manifest on m1 cannot be run",
	} {
		t.Run(arg, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			_, err := r.run(t.Context(), t, crash(), drill.Options{EtcdArgs: []string{arg}})
			if err == nil {
				t.Fatal("no error")
			}
			expectNoTimeout(t, err)
			if text := err.Error(); !strings.Contains(text, "etcd on m1 does not start: it exited 3 times") && !strings.Contains(text, "the manifest on m1 cannot be run") {
				t.Errorf("got %v, want a crash loop or a bad manifest as the cause", err)
			}
			says(t, err.Error(), "boot the cluster: ", "m1", word, "\nhint: ", r.latest(t)+")")
			says(t, read(t, r.latest(t), "timeline.jsonl"), "1 host up")
		})
	}
}

func TestKilledAgentIsAnError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ at, phase string }{
		{"etcd started", "boot the cluster"},
		{"step 2 on m1", "recover"},
		{"post-recovery test:", "test the recovered cluster"},
	} {
		t.Run(c.phase, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s := stopped()
			s.Promises = append(s.Promises, check.RestartKeepsMembers{Host: "m1"})
			done := false
			_, err := r.run(t.Context(), t, s, drill.Options{Progress: func(e harness.Event) {
				if !done && strings.HasPrefix(e.Text, c.at) {
					done = true
					r.killAgent(t, "m1")
				}
			}})
			if !errors.Is(err, harness.ErrAgentLost) {
				t.Fatalf("got %v, want ErrAgentLost", err)
			}
			says(t, err.Error(), c.phase+": ", "m1", "the last lines of etcd's log on m1:\n", "\nhint: ")
		})
	}
}

var errEnough = errors.New("somebody had enough")

// A drill that is cancelled says where it was, and leaves only its directory.
func TestCancelledDrillLeavesOnlyItsDirectory(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ at, phase string }{
		{"host powered on", "provision hosts"},
		{"etcd started", "boot the cluster"},
		{"fault:", "inject the fault"},
		{"step 2 on", "recover"},
		{"post-recovery test:", "test the recovered cluster"},
	} {
		t.Run(c.at, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s := stopped()
			s.Backups.Every = 300 * time.Millisecond
			s.Premises = append(s.Premises, check.QuorumWasLost{})
			s.Promises = append(s.Promises, check.RestartKeepsMembers{Host: "m1"})
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			_, err := r.run(ctx, t, s, drill.Options{PreloadKeys: 10, Progress: func(e harness.Event) {
				if strings.HasPrefix(e.Text, c.at) {
					cancel(errEnough)
				}
			}})
			if !errors.Is(err, errEnough) {
				t.Fatalf("got %v, want %v", err, errEnough)
			}
			expectNoTimeout(t, err)
			says(t, err.Error(), "): "+c.phase+": ", errEnough.Error())
			dir := r.latest(t)
			says(t, read(t, dir, "timeline.jsonl"), c.at)
			if _, err := os.Stat(filepath.Join(dir, "born.db")); err == nil {
				t.Error("the preloaded file is still there")
			}
		})
	}
}

// BenchmarkCancelledDrill compares the time from a cancellation to the drill's end with the time of a whole drill. The
// ratio should be below 1.
func BenchmarkCancelledDrill(b *testing.B) {
	rt, err := process.New(process.Options{Dir: filepath.Join(b.TempDir(), "base")})
	if err != nil {
		b.Fatal(err)
	}
	s := stopped()
	s.Promises = append(s.Promises, check.RestartKeepsMembers{Host: "m1"})
	began := time.Now()
	if _, err := drill.Run(b.Context(), rt, s, drill.Options{Out: b.TempDir()}); err != nil {
		b.Fatal(err)
	}
	whole := time.Since(began)

	for _, at := range []string{"host powered on", "etcd started", "fault:", "step 2 on", "post-recovery test:"} {
		b.Run(at, func(b *testing.B) {
			var longest time.Duration
			for b.Loop() {
				ctx, cancel := context.WithCancelCause(b.Context())
				var cancelled time.Time
				_, err := drill.Run(ctx, rt, s, drill.Options{Out: b.TempDir(), Progress: func(e harness.Event) {
					if cancelled.IsZero() && strings.HasPrefix(e.Text, at) {
						cancelled = time.Now()
						cancel(errEnough)
					}
				}})
				cancel(nil)
				if !errors.Is(err, errEnough) {
					b.Fatalf("got %v, want %v", err, errEnough)
				}
				longest = max(longest, time.Since(cancelled))
			}
			b.ReportMetric(longest.Seconds()/whole.Seconds(), "ratio")
		})
	}
}

// panicky is a check that panics when it is asked what it needs.
type panicky struct{ check.NoAlarms }

func (panicky) Needs() []harness.TrialSpec { panic("out of order") }

// The evidence would name the built-in check, so the caller's own evaluation would never run.
func TestACheckThatWrapsABuiltInOneIsRefused(t *testing.T) {
	s := crash()
	s.Promises = []harness.Check{panicky{}}
	err := drill.Validate(s, drill.Options{})
	if err == nil {
		t.Fatal("no error")
	}
	says(t, err.Error(), "cannot be stored in the evidence", "panicky")
}

func TestPanicIsAnErrorAndTearsDown(t *testing.T) {
	t.Parallel()
	broken := func() (harness.Output, error) { panic("out of order") }
	inFault := crash()
	inFault.Break = []harness.Fault{blow(func(context.Context, harness.Strike) error { panic("out of order") })}
	inStep := stopped(harness.Step{Name: "break", Do: act(func(context.Context, harness.Host) (harness.Output, error) { return broken() })})
	atOnce := stopped(harness.Step{Name: "break", On: harness.Everyone, AtOnce: true, Do: act(func(context.Context, harness.Host) (harness.Output, error) { return broken() })})
	for name, s := range map[string]harness.Scenario{"fault": inFault, "step": inStep, "step at once": atOnce} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			_, err := r.run(t.Context(), t, s, drill.Options{})
			if err == nil {
				t.Fatal("no error")
			}
			says(t, err.Error(), "panicked: out of order", "breakage_test.go:")
		})
	}
}

// What watches a drill is called from its hosts' goroutines and its clients' too.
func TestPanicInProgressCallbackIsAnError(t *testing.T) {
	t.Parallel()
	for _, at := range []string{"host powered on", "backup backup-002"} {
		t.Run(at, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s := stopped()
			s.Backups.Every = 300 * time.Millisecond
			_, err := r.run(t.Context(), t, s, drill.Options{Progress: func(e harness.Event) {
				if strings.HasPrefix(e.Text, at) {
					panic("out of order")
				}
			}})
			if err == nil {
				t.Fatal("no error")
			}
			says(t, err.Error(), "panicked: out of order", "breakage_test.go:")
		})
	}
}

// A check that panics over evidence is named.
func TestPanicInACheckNamesTheCheck(t *testing.T) {
	stored, err := check.Store(harness.Promise, check.NothingLost{})
	if err != nil {
		t.Fatal(err)
	}
	ev := &harness.Evidence{Checks: []harness.StoredCheck{stored}, Marks: map[harness.Mark]time.Duration{harness.Struck: 1}}
	_, err = drill.Judge(ev) // it has no ledger
	if err == nil {
		t.Fatal("no error")
	}
	says(t, err.Error(), "check nothing-lost panicked: ")
}

func TestUnwritableOutIsAnError(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := r.run(t.Context(), t, crash(), drill.Options{Out: filepath.Join(file, "runs")})
	if err == nil {
		t.Fatal("no error")
	}
	says(t, err.Error(), "create the run directory: ", "\nhint: pass --out")
}

// full is a small file system of its own, and fill fills it.
func full(t *testing.T, size string) (dir string, fill func()) {
	t.Helper()
	// Not t.TempDir: a desk's socket in it needs a short path.
	dir, err := os.MkdirTemp("", "full-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.Remove(dir); err != nil {
			t.Error(err)
		}
	})
	if err := syscall.Mount("none", dir, "tmpfs", 0, "size="+size); err != nil {
		t.Skipf("a small file system cannot be mounted here: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, 0); err != nil {
			t.Error(err)
		}
	})
	return dir, func() {
		f, err := os.Create(filepath.Join(dir, "filler"))
		if err != nil {
			t.Error(err)
			return
		}
		defer f.Close()
		for _, chunk := range []int{1 << 20, 4096, 1} {
			for err = nil; err == nil; {
				_, err = f.Write(make([]byte, chunk))
			}
		}
		if !errors.Is(err, syscall.ENOSPC) {
			t.Error(err)
		}
	}
}

func TestFullEvidenceDiskIsAnError(t *testing.T) {
	r := newRig(t)
	dir, fill := full(t, "8m")
	// The procedure never ends by itself, so either the full disk or a time limit ends it.
	endless := func(ctx context.Context, _ harness.Host) (harness.Output, error) {
		<-ctx.Done()
		if cause := context.Cause(ctx); !strings.Contains(cause.Error(), "no space left on device") {
			t.Errorf("the procedure ended with %q, want the full disk as the cause", cause)
		}
		return harness.Output{}, ctx.Err()
	}
	s := stopped(harness.Step{Name: "wait", Do: act(endless)})
	s.Within = time.Minute
	s.Break = []harness.Fault{blow(func(context.Context, harness.Strike) error { fill(); return nil }), blow(stop)}
	_, err := r.run(t.Context(), t, s, drill.Options{Out: dir})
	if err == nil {
		t.Fatal("no error")
	}
	says(t, err.Error(), "no space left on device", "\nhint: free some disk space")
	expectNoTimeout(t, err)
}
