package pods

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// How long a pod may take to start, including volume provisioning and the image pull, and how often it is polled.
const (
	startLimit    = 4 * time.Minute
	startInterval = 200 * time.Millisecond
)

// awaitRunning waits until the single pod that matches the selector is running.
func (c *cluster) awaitRunning(ctx context.Context, selector string) (*corev1.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	var running *corev1.Pod
	err := wait.UntilOr(ctx, startInterval, "the pod runs", func(ctx context.Context) (bool, string, error) {
		var found corev1.PodList
		if err := c.pods().list(ctx, selector, &found); err != nil {
			return false, "", c.explain(err)
		}
		if len(found.Items) == 0 {
			return false, "there is no pod yet", nil
		}
		running = &found.Items[0]
		seen, err := look(running)
		return err == nil && seen == "", seen, err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = hint.Add(err, "for details, run: kubectl describe jobs,pods -n %s -l '%s'", c.namespace, selector)
	}
	return running, err
}

// look returns why a pod does not run yet, "" if it runs, or an error if it never will.
func look(pod *corev1.Pod) (seen string, err error) {
	if pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != "" {
		return "", fmt.Errorf("the pod %s failed: %s: %s", pod.Name, pod.Status.Reason, pod.Status.Message)
	}
	for _, c := range pod.Status.ContainerStatuses {
		switch {
		case c.Name != hostContainer && c.Name != drillContainer: // a sidecar
		case c.State.Terminated != nil:
			return "", hint.Add(fmt.Errorf("the main process of the pod %s exited: %s (status %d) %s",
				pod.Name, c.State.Terminated.Reason, c.State.Terminated.ExitCode, c.State.Terminated.Message),
				"the image %s must have the same build of firedrill as this machine; choose another image with --image", c.Image)
		case c.State.Waiting != nil:
			why := c.State.Waiting
			seen = why.Reason + ": " + why.Message
			switch why.Reason {
			case "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName":
				return "", hint.Add(fmt.Errorf("the pod %s cannot pull the image %s: %s", pod.Name, c.Image, seen),
					"choose another image with --image, or pass registry credentials with --image-pull-secret")
			case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
				return "", fmt.Errorf("the pod %s cannot start: %s", pod.Name, seen)
			}
			return seen, nil
		case c.State.Running != nil && pod.Status.PodIP != "":
			return "", nil
		}
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status != corev1.ConditionTrue {
			return c.Reason + ": " + c.Message, nil
		}
	}
	return "its phase is " + string(pod.Status.Phase), nil
}
