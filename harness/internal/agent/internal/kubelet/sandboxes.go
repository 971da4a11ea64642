//go:build linux

package kubelet

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// Instance is a container or a sandbox, as a container runtime lists it. Only etcd's container has a process.
type Instance struct {
	ID, Name       string
	Attempt        int
	Created        time.Time
	Running        bool
	PID, ExitCode  int
	LogFrom, LogTo int64 // byte range of the container's output in etcd's log file
}

// Sandbox is one run of a Pod.
type Sandbox struct {
	Instance
	Pod        staticpod.Pod
	Containers []*Instance
}

func newInstance(name string) *Instance {
	return &Instance{ID: fmt.Sprintf("%x", sha256.Sum256([]byte(rand.Text()))), Name: name, Created: time.Now(), Running: true}
}

// syncSandboxes marks all containers of pods as running, except etcd's. It removes the sandboxes of other Pods, unless etcd is
// still running in them.
func (k *Kubelet) syncSandboxes(pods []staticpod.Pod) {
	k.sandboxes = slices.DeleteFunc(k.sandboxes, func(s *Sandbox) bool {
		return !k.runsEtcd(s) && !slices.ContainsFunc(pods, func(p staticpod.Pod) bool { return p.Identity == s.Pod.Identity })
	})
	for _, p := range pods {
		for _, name := range slices.Sorted(maps.Keys(p.Images)) {
			if name != p.Container {
				k.sandboxOf(p).run(name)
			}
		}
	}
}

func (k *Kubelet) runsEtcd(s *Sandbox) bool {
	return k.running != nil && slices.Contains(s.Containers, k.running.container)
}

// sandboxOf returns a Pod's running sandbox, creating it if needed. As for any static Pod, the node name is appended to the
// name.
func (k *Kubelet) sandboxOf(p staticpod.Pod) *Sandbox {
	attempt := 0
	for _, s := range k.sandboxes {
		switch {
		case s.Pod.Identity != p.Identity:
		case s.Running:
			return s
		default:
			attempt = s.Attempt + 1
		}
	}
	node, _ := os.Hostname() // it fails only without /proc and uname
	s := &Sandbox{Instance: *newInstance(p.Name + "-" + strings.ToLower(node)), Pod: p}
	s.Attempt = attempt
	k.sandboxes = append(k.sandboxes, s)
	return s
}

// run returns the running container with this name, creating it if needed. Like a kubelet, it keeps the most recent exited
// container.
func (s *Sandbox) run(name string) *Instance {
	next := newInstance(name)
	for _, c := range s.Containers {
		switch {
		case c.Name != name:
		case c.Running:
			return c
		default:
			next.Attempt = c.Attempt + 1
		}
	}
	s.Containers = append(slices.DeleteFunc(s.Containers, func(c *Instance) bool { return c.Name == name && c.Attempt < next.Attempt-1 }), next)
	return next
}

// stopInstance stops a container, or a sandbox with its containers. etcd may still run when it returns.
func (k *Kubelet) stopInstance(id string, grace time.Duration) {
	for _, s := range k.sandboxes {
		s.Running = s.Running && s.ID != id
		for _, c := range s.Containers {
			switch {
			case c.ID != id && s.ID != id:
			case k.running != nil && c == k.running.container:
				k.stop(grace)
			default:
				c.Running = false
			}
		}
	}
}

func (k *Kubelet) removeInstance(id string) {
	k.sandboxes = slices.DeleteFunc(k.sandboxes, func(s *Sandbox) bool {
		s.Containers = slices.DeleteFunc(s.Containers, func(c *Instance) bool { return c.ID == id })
		return s.ID == id
	})
}
