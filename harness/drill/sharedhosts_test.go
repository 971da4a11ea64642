package drill_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// sharedHosts are real hosts that are booted once, for many runbooks.
type sharedHosts struct {
	site    *site.Site
	cluster *layout.Cluster
}

// lend is a step that hands the drill's site to a test, and waits until the drill is cancelled.
type lend chan *site.Site

func (lend) String() string { return "lend" }

func (l lend) Do(ctx context.Context, s harness.Site, _ harness.Host, _ string) (harness.Output, error) {
	l <- s.(*site.Site)
	<-ctx.Done()
	return harness.Output{}, ctx.Err()
}

// bootSharedHosts runs a drill until its recovery begins, and holds it there until the test ends. The runbook at the path
// chooses the workstation's image, and never runs.
func bootSharedHosts(t *testing.T, clusterDir, path string) sharedHosts {
	t.Helper()
	needs.Declare(t, needs.Docker, needs.Slow)
	rt, err := container.New(t.Context(), container.Options{BaseImage: debian.BaseImage(t)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { rt.Close() })
	cluster, err := layout.Load(clusterDir, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	lent := make(lend, 1)
	s := crash()
	s.Recover = stepList{{Name: "lend the hosts", Do: lent}, {Name: "run the runbook", Do: harness.Executable{Path: path}}}
	options := drill.Options{Cluster: clusterDir, Out: t.TempDir(), Within: time.Hour}
	ended := make(chan error, 1)
	go func() {
		_, err := drill.Run(t.Context(), rt, s, options)
		ended <- err
	}()
	hosts := sharedHosts{cluster: cluster}
	select {
	case hosts.site = <-lent:
	case err := <-ended:
		t.Fatalf("the drill ended before its recovery: %v", err)
	}
	t.Cleanup(func() {
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("the drill ended with %v, want it cancelled", err)
		}
	})
	return hosts
}

// run runs a runbook as a drill does. It returns the evidence, with only the steps of this run.
func (h sharedHosts) run(t *testing.T, path string, o runbook.Options) harness.Evidence {
	t.Helper()
	loaded, err := runbook.Load(path, h.cluster, o)
	if err != nil {
		t.Fatal(err)
	}
	recorder := h.site.Recorder
	loaded.LearnSecrets(&recorder.Passwords) // a drill does that before it starts
	steps := []harness.Step{{Name: "run the runbook", Do: harness.Executable{Path: path}}}
	hooks := workstation.Hooks(loaded, &recoverer.Procedure{Site: h.site, Recorder: recorder, Steps: steps, Within: 3 * time.Minute}, h.cluster)
	if err := hooks.AwaitStrike(t.Context(), func(context.Context) error { return nil }); err != nil {
		t.Fatal(err)
	}
	began := recorder.Now()
	if err = hooks.Prepare(t.Context()); err == nil {
		err = hooks.Recover(t.Context())
	}
	if err = errors.Join(err, hooks.Close()); err != nil {
		t.Fatal(err)
	}
	ev := recorder.Evidence()
	ev.Steps = slices.DeleteFunc(slices.Clone(ev.Steps), func(s harness.StepRecord) bool { return s.At < began || s.By == "" })
	return ev
}
