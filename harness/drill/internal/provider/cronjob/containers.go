package cronjob

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

const (
	pollInterval = 700 * time.Millisecond
	// siblingTimeout is how long a Pod's other containers may go on after one has failed, because they may wait for it for ever.
	siblingTimeout = 20 * time.Second
)

// Pod is a Pod of a run.
type Pod struct {
	Host       string
	Containers []Container // the last start of each that has started, in the order of the manifest, without sidecars
}

// Container is one start of a container.
type Container struct {
	Name       string
	ExitCode   int
	Output     string
	NotStarted bool // runc could not start the container; Output has the error

	host, pod string
	attempt   int
	exitSeen  time.Time // zero while the container is running
}

// Start lets the containers start, waits for their end, and removes the Job.
func (run *Run) Start(ctx context.Context) (pods []Pod, err error) {
	defer run.close(ctx)
	if err := run.runner.onNodes(ctx, `touch "$1"`, run.dir()+"/"+realhost.JobStartFile); err != nil {
		return nil, err
	}
	active := time.Now()
	err = wait.UntilOr(ctx, pollInterval, "the job has finished", func(ctx context.Context) (bool, string, error) {
		var running []Container
		exited := len(run.exits)
		for _, h := range run.runner.nodes(ctx) {
			more, err := run.inspect(ctx, h)
			if err != nil {
				return false, err.Error(), nil // a kubelet may have removed a container meanwhile
			}
			running = append(running, more...)
		}
		if len(running) > 0 || len(run.exits) > exited {
			active = time.Now()
		}
		pods = run.podsOf(slices.AppendSeq(running, maps.Values(run.exits)))
		if run.hasEnded(pods) {
			return true, "", nil
		}
		return false, "still running", run.whyIdle(ctx, active)
	})
	return pods, err
}

// inspect returns the containers that run on a node, and adds the others to the exits.
func (run *Run) inspect(ctx context.Context, h harness.Host) (running []Container, err error) {
	text, err := sh(ctx, h, nil, "crictl ps --all --output json")
	if err != nil {
		return nil, err
	}
	var list struct {
		Containers []struct {
			ID, State string
			Labels    map[string]string
			Metadata  struct {
				Name    string
				Attempt int
			}
		}
	}
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		return nil, err
	}
	for _, listed := range list.Containers {
		c := Container{Name: listed.Metadata.Name, attempt: listed.Metadata.Attempt, host: h.Name(), pod: listed.Labels["io.kubernetes.pod.name"]}
		switch _, known := run.exits[listed.ID]; {
		case known, !strings.HasPrefix(c.pod, run.job.Name):
		case listed.State != "CONTAINER_EXITED":
			running = append(running, c)
		default:
			if err := c.readExit(ctx, h, listed.ID); err != nil {
				return nil, err
			}
			run.exits[listed.ID] = c
		}
	}
	return running, nil
}

func (c *Container) readExit(ctx context.Context, h harness.Host, id string) error {
	text, err := sh(ctx, h, nil, `crictl inspect --output json "$1"`, id)
	if err != nil {
		return err
	}
	var inspected struct {
		Status struct {
			ExitCode        int
			Reason, Message string
		}
	}
	if err := json.Unmarshal([]byte(text), &inspected); err != nil {
		return fmt.Errorf("read the status of the container %s: %w", c.Name, err)
	}
	status := inspected.Status
	c.ExitCode = status.ExitCode
	c.exitSeen = time.Now()
	c.NotStarted = status.Reason == "StartError"
	if c.NotStarted {
		_, reason, _ := strings.Cut(status.Message, "unable to start container process: ")
		c.Output = strings.TrimSuffix(cmp.Or(reason, status.Message), ": unknown") + "\n"
		return nil
	}
	c.Output, err = sh(ctx, h, nil, `crictl logs "$1" 2>&1 | tail -c 32768`, id)
	return err
}

// awaited returns the names of the containers that must end, which are all but sidecars.
func (run *Run) awaited() (names []string) {
	pod := &run.job.Spec.Template.Spec
	for _, c := range containersOf(pod) {
		if c.RestartPolicy == nil || *c.RestartPolicy != corev1.ContainerRestartPolicyAlways {
			names = append(names, c.Name)
		}
	}
	return names
}

func (run *Run) podsOf(starts []Container) (pods []Pod) {
	order := run.awaited()
	slices.SortFunc(starts, func(a, b Container) int {
		return cmp.Or(strings.Compare(a.pod, b.pod), slices.Index(order, a.Name)-slices.Index(order, b.Name), b.attempt-a.attempt)
	})
	starts = slices.DeleteFunc(starts, func(c Container) bool { return !slices.Contains(order, c.Name) || c.attempt > run.restarts })
	starts = slices.CompactFunc(starts, func(a, b Container) bool { return a.pod == b.pod && a.Name == b.Name })
	for i, c := range starts {
		if i == 0 || c.pod != starts[i-1].pod {
			pods = append(pods, Pod{Host: c.host})
		}
		last := &pods[len(pods)-1]
		last.Containers = append(last.Containers, c)
	}
	return pods
}

// hasEnded reports whether a Pod has failed for good, or enough Pods have succeeded.
func (run *Run) hasEnded(pods []Pod) bool {
	spec := run.job.Spec
	succeeded := 0
	for _, p := range pods {
		allExited := len(p.Containers) == len(run.awaited()) && !slices.ContainsFunc(p.Containers, func(c Container) bool { return c.exitSeen.IsZero() })
		failed, hasFailed := p.Failed()
		isInit := slices.ContainsFunc(spec.Template.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == failed.Name })
		switch {
		case !hasFailed && allExited:
			succeeded++
		case hasFailed && failed.attempt == run.restarts && (isInit || allExited || time.Since(failed.exitSeen) > siblingTimeout):
			return true
		}
	}
	return succeeded >= valueOr(spec.Completions, valueOr(spec.Parallelism, 1))
}

// Failed returns the first container that has exited with an error.
func (p Pod) Failed() (Container, bool) {
	for _, c := range p.Containers {
		if c.ExitCode != 0 {
			return c, true
		}
	}
	return Container{}, false
}
