package recoverer

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

// controllers notes what is done to them.
type controllers struct {
	site.Kubernetes // nil: a test that needs another method fails
	did             []string
}

func (c *controllers) StopControllers(context.Context) error {
	c.did = append(c.did, "stop")
	return nil
}

func (c *controllers) StartControllers(_ context.Context, answered time.Duration) error {
	c.did = append(c.did, "start after "+answered.String())
	return nil
}

func TestStepsThatStopAndStartControllers(t *testing.T) {
	stop := harness.Step{Name: "stop the controllers", Do: harness.StopControllers{}}
	start := harness.Step{Name: "start the controllers", Do: harness.StartControllers{After: harness.ControllersWait}}
	for name, c := range map[string]struct {
		kubernetes *controllers
		steps      []harness.Step
		did        []string
		prints     string
		stopped    bool // when the recovery ends
	}{
		"without Kubernetes": {steps: []harness.Step{stop, start}, prints: "this drill has no Kubernetes: nothing to stop\nthis drill has no Kubernetes: nothing to start\n"},
		"with it": {kubernetes: &controllers{}, steps: []harness.Step{stop, start}, did: []string{"stop", "start after 6s"},
			prints: "stopped: kube-controller-manager, kube-scheduler\nstarted: kube-controller-manager, kube-scheduler\n"},
		"left stopped": {kubernetes: &controllers{}, steps: []harness.Step{stop}, did: []string{"stop"}, prints: "stopped: kube-controller-manager, kube-scheduler\n", stopped: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := sitetest.Build(t, 0)
			if c.kubernetes != nil {
				s.SetKubernetes(c.kubernetes)
			}
			if err := (&Procedure{Site: s.Site, Recorder: s.Recorder, Steps: c.steps, Within: time.Minute}).Recover(t.Context()); err != nil {
				t.Fatal(err)
			}
			var prints strings.Builder
			for _, step := range s.Recorder.Evidence().Steps {
				prints.WriteString(step.Output.Stdout)
			}
			if !s.Recorder.Evidence().Procedure.Completed || prints.String() != c.prints {
				t.Errorf("%+v, printed %q", s.Recorder.Evidence().Procedure, prints.String())
			}
			if c.kubernetes != nil && !slices.Equal(c.kubernetes.did, c.did) {
				t.Errorf("did %q", c.kubernetes.did)
			}
			if told := slices.Contains(s.Said, "the recovery left kube-controller-manager and kube-scheduler stopped"); told != c.stopped {
				t.Errorf("said %q", s.Said)
			}
		})
	}
}
