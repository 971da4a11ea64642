package pods

import (
	"context"
	"fmt"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/remotecommand"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// How often a heartbeat is sent to the pod of a drill's Job, and how long the pod waits for one before it exits.
const (
	beatInterval = 20 * time.Second
	maxSilence   = 5 * time.Minute
)

// pulse sends heartbeats to the pod of a drill's Job. When they stop, the pod exits and Kubernetes deletes the drill's objects.
type pulse struct {
	end  context.CancelFunc
	work crew.Crew

	begun chan struct{} // closed when the pod is running, or has failed to start
	err   error         // why the pod failed to start
}

// beat starts sending heartbeats as soon as the pod of the drill's Job is running.
func (c *cluster) beat(drill string) *pulse {
	beating, end := context.WithCancel(context.Background())
	p := &pulse{end: end, begun: make(chan struct{})}
	heard, beats := io.Pipe()
	p.work.Go(func() {
		defer heard.Close()
		guard, err := c.awaitRunning(beating, fmt.Sprintf("%s=%s,!%s", drillLabel, drill, hostLabel))
		p.err = err
		close(p.begun)
		if err == nil {
			_ = c.stream(beating, guard.Name, "attach", &corev1.PodAttachOptions{Container: drillContainer, Stdin: true, Stdout: true}, remotecommand.StreamOptions{Stdin: heard, Stdout: io.Discard})
		}
	})
	p.work.Go(func() {
		defer beats.Close()
		for {
			if _, err := io.WriteString(beats, "."); err != nil || wait.For(beating, beatInterval) != nil {
				return
			}
		}
	})
	return p
}

// await waits until the heartbeats have started.
func (p *pulse) await(ctx context.Context) error {
	select {
	case <-p.begun:
		return p.err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// stop stops the heartbeats. The pod then exits, and Kubernetes deletes the drill's objects.
func (p *pulse) stop() {
	p.end()
	p.work.Wait()
}

// listen reads heartbeats until the input ends, or until none arrives for the duration silence.
func listen(in io.Reader, silence time.Duration) {
	beats := make(chan struct{})
	go func() {
		defer close(beats)
		for beat := make([]byte, 1); ; {
			if _, err := in.Read(beat); err != nil {
				return
			}
			beats <- struct{}{}
		}
	}()
	for {
		select {
		case _, beating := <-beats:
			if !beating {
				return
			}
		case <-time.After(silence):
			return
		}
	}
}
