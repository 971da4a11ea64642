package cronjob

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	// runsDir has the directory of the current run: see realhost.JobRunVariable.
	runsDir = realhost.RunDir + "/job"
	// runLabel is on each Job of the drill.
	runLabel = "firedrill-backup"
	// maxRestarts is how often a container may start again. A kubelet's back-off doubles from 10 s.
	maxRestarts = 2
	// idleTimeout is how long a run can have no running container before the drill looks for the reason in the Kubernetes
	// events.
	idleTimeout = 45 * time.Second
	// closeTimeout bounds the removal of a run.
	closeTimeout = 20 * time.Second
)

// Options are the differences from an ordinary run.
type Options struct {
	Env    []string // further variables
	Tracer *Tracer  // nil: the scripts are not traced
}

// Run is one Job.
type Run struct {
	runner   *Runner
	job      batchv1.Job
	restarts int                  // restarts allowed per container
	exits    map[string]Container // by ID
}

// Prepare creates a Job, and waits until a kubelet is about to start its first container. From then on the run needs no etcd.
func (r *Runner) Prepare(ctx context.Context, o Options) (*Run, error) {
	var cronJob batchv1.CronJob
	name := r.manifests.CronJob.Name
	switch err := r.get(ctx, &cronJob, "cronjob/"+name); {
	case err != nil:
		return nil, err
	case cronJob.Name == "":
		return nil, &Obstacle{Reason: "the CronJob " + name + " no longer exists"}
	case cronJob.Spec.Suspend != nil && *cronJob.Spec.Suspend:
		return nil, &Obstacle{Reason: "the CronJob " + name + " is suspended", Place: r.manifests.CronJob.Top.At("spec", "suspend").Place()}
	}
	run := r.newRun(cronJob, o)
	if err := run.create(ctx); err != nil {
		run.close(ctx)
		return nil, err
	}
	return run, nil
}

func (r *Runner) newRun(cronJob batchv1.CronJob, o Options) *Run {
	run := &Run{runner: r, job: batchv1.Job{Spec: cronJob.Spec.JobTemplate.Spec}, exits: map[string]Container{}}
	job := &run.job
	job.APIVersion = "batch/v1"
	job.Kind = "Job"
	job.Namespace = cronJob.Namespace
	job.Name = cronJob.Name + "-" + strings.ToLower(rand.Text()[:4])
	job.Labels = map[string]string{runLabel: ""}
	pod := &job.Spec.Template.Spec
	r.fit(pod)

	// The controller must neither delete the Pod with its logs nor start another.
	backoffLimit := new(int32)
	if pod.RestartPolicy == corev1.RestartPolicyOnFailure {
		run.restarts = min(maxRestarts, valueOr(job.Spec.BackoffLimit, maxRestarts))
		*backoffLimit = 100
	}
	job.Spec.BackoffLimit = backoffLimit
	job.Spec.TTLSecondsAfterFinished = nil
	job.Spec.ActiveDeadlineSeconds = nil
	pod.ActiveDeadlineSeconds = nil
	pod.TerminationGracePeriodSeconds = new(int64(1))

	for _, c := range containersOf(pod) {
		setEnv(c, append([]string{realhost.JobVariable, realhost.JobRunVariable + "=" + run.dir()}, o.Env...)...)
	}
	if o.Tracer != nil {
		o.Tracer.attach(pod, r.manifests.Containers())
	}
	return run
}

func valueOr(given *int32, otherwise int) int {
	if given == nil {
		return otherwise
	}
	return int(*given)
}

// setEnv sets variables, given as NAME=VALUE.
func setEnv(c *corev1.Container, env ...string) {
	for _, pair := range env {
		name, value, _ := strings.Cut(pair, "=")
		c.Env = slices.DeleteFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == name })
		c.Env = append(c.Env, corev1.EnvVar{Name: name, Value: value})
	}
}

func (run *Run) dir() string { return runsDir + "/" + run.job.Name }

// onNodes runs a script on each node that is on.
func (r *Runner) onNodes(ctx context.Context, script string, args ...string) error {
	return crew.Do(r.nodes(ctx), func(h harness.Host) error {
		if _, err := sh(ctx, h, nil, script, args...); err != nil {
			return fmt.Errorf("run %q on %s: %w", script, h.Name(), err)
		}
		return nil
	})
}

func (run *Run) create(ctx context.Context) error {
	r := run.runner
	defaults, err := r.defaults(ctx) // applied again, because a recovery cannot be expected to restore them
	if err != nil {
		return err
	}
	if err := r.onNodes(ctx, `mkdir -p "$1"`, run.dir()); err != nil {
		return err
	}
	if err := r.apply(ctx, defaults, run.job); err != nil {
		return err
	}
	began := time.Now()
	return wait.UntilOr(ctx, pollInterval, "the job's Pod is on a node", func(ctx context.Context) (bool, string, error) {
		for _, h := range r.nodes(ctx) {
			if _, err := sh(ctx, h, nil, `test -e "$1"`, run.dir()+"/"+realhost.JobWaitsFile); err == nil {
				return true, "", nil
			}
		}
		return false, "no container was created", run.whyIdle(ctx, began)
	})
}

// whyIdle returns an Obstacle if the run has been idle for long, and Kubernetes has a warning about it.
func (run *Run) whyIdle(ctx context.Context, since time.Time) error {
	r := run.runner
	if time.Since(since) < idleTimeout+r.site.Recorder.Slack(idleTimeout) {
		return nil
	}
	var events corev1.EventList
	_ = r.get(ctx, &events, "events") // etcd may be paused
	own := slices.DeleteFunc(events.Items, func(e corev1.Event) bool { return !strings.HasPrefix(e.InvolvedObject.Name, run.job.Name) })
	for _, e := range slices.Backward(own) {
		if !isLasting(e, own) {
			continue
		}
		o := &Obstacle{Reason: "its Pod does not start: " + r.quote(e.Message), Place: r.manifests.Pod().Place()}
		switch {
		case strings.Contains(e.Reason+e.Message, "ErrImageNeverPull"):
			o.Doubt = "the drill's hosts lack an image"
		case e.Reason == "FailedCreatePodSandBox":
			o.Doubt = "the drill's nodes cannot create this Pod"
		case !r.site.Recorder.Marked(harness.Struck):
			o.Doubt = "your cluster may have a label, a file or an object that the drill lacks"
		}
		return o
	}
	return nil
}

// isLasting reports whether an event indicates a persistent problem rather than a delay. A kubelet repeats such events; the
// scheduler does not.
func isLasting(e corev1.Event, all []corev1.Event) bool {
	if e.Reason == "FailedScheduling" {
		return !slices.ContainsFunc(all, func(other corev1.Event) bool {
			return other.Reason == "Scheduled" && other.InvolvedObject.Name == e.InvolvedObject.Name
		})
	}
	return e.Type == corev1.EventTypeWarning && e.Count > 2 && e.Reason != "BackOff" && !strings.Contains(e.Message, "timed out")
}

// close deletes the drill's Jobs, also those that a restore has brought back. A Job that stays does nothing without its directory.
func (run *Run) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	r := run.runner
	_ = r.onNodes(ctx, `rm -rf "$1"`, run.dir())
	_, _ = r.kubectl(ctx, nil, "delete", "jobs", r.inNamespace(), "--selector="+runLabel, "--wait=false", "--request-timeout=2s")
}
