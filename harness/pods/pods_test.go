//go:build linux

package pods

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// The pod of a drill's Job lives as long as it hears from the harness.
func TestAPulseEndsWithTheHarness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, how := range []struct {
			why string
			end func(io.Closer)
		}{
			{"its stream ends", func(c io.Closer) { _ = c.Close() }},
			{"it is silent", func(io.Closer) {}},
		} {
			heard, beats := io.Pipe()
			over := make(chan struct{})
			go func() { listen(heard, maxSilence); close(over) }()
			for range 2 * maxSilence / beatInterval {
				if _, err := io.WriteString(beats, "."); err != nil {
					t.Fatal(err)
				}
				<-time.After(beatInterval)
			}
			select {
			case <-over:
				t.Fatal("it ended although it heard from the harness")
			default:
			}
			how.end(beats)
			<-over // or synctest finds a deadlock
			_ = heard.Close()
		}
	})
}

// A pod that will never run is not waited for, and the error says what to do.
func TestPodsThatDoNotRun(t *testing.T) {
	waiting := func(reason string) corev1.PodStatus {
		return corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
			Name: hostContainer, Image: "x:1", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: "why"}},
		}}}
	}
	for _, c := range []struct {
		status     corev1.PodStatus
		seen, fail string
	}{
		{corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: "0/3 nodes are available"}}}, "0/3 nodes are available", ""},
		{waiting("ContainerCreating"), "ContainerCreating", ""},
		{waiting("ImagePullBackOff"), "", "hint: choose another image with --image"},
		{corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: "the node was low on resource: memory"}, "", "low on resource"},
		{corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{
			Name: hostContainer, Image: "x:1", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Error", ExitCode: 3}}}}}, "", "the image x:1 must have the same build"},
		{corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "10.0.0.1", ContainerStatuses: []corev1.ContainerStatus{{
			Name: drillContainer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}}, "", ""},
		{corev1.PodStatus{Phase: corev1.PodPending, PodIP: "10.0.0.1", ContainerStatuses: append([]corev1.ContainerStatus{{
			Name: "envoy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}, waiting("ContainerCreating").ContainerStatuses...)}, "ContainerCreating", ""},
	} {
		seen, err := look(&corev1.Pod{Status: c.status})
		if !strings.Contains(seen, c.seen) || (seen == "") != (c.seen == "") {
			t.Errorf("%+v: saw %q, want %q", c.status, seen, c.seen)
		}
		if (err != nil) != (c.fail != "") || err != nil && !strings.Contains(err.Error(), c.fail) {
			t.Errorf("%+v: error %v, want %q", c.status, err, c.fail)
		}
	}
}
