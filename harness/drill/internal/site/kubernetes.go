package site

import (
	"context"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Kubernetes is the control plane that runs on the cluster.
type Kubernetes interface {
	// Kubeconfig returns an administrator's kubeconfig.
	Kubeconfig() []byte
	// Announce points the API server at these members of etcd (host:port).
	Announce(ctx context.Context, endpoints []string) error
	// Restart restarts every component, and returns when the API server answers.
	Restart(ctx context.Context) error
	// StopControllers ends kube-controller-manager and kube-scheduler, and returns when they have ended.
	StopControllers(ctx context.Context) error
	// StartControllers starts both controllers once the API server has been responding for the duration answered.
	StartControllers(ctx context.Context, answered time.Duration) error
	// SwitchAPIServer starts kube-apiserver and waits until it answers, or ends it.
	SwitchAPIServer(ctx context.Context, on bool) error
}

var _ harness.Controllers = (*Site)(nil)

// SetKubernetes registers the control plane. Pass nil when it has stopped.
func (s *Site) SetKubernetes(k Kubernetes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kubernetes = k
}

// Kubeconfig returns an administrator's kubeconfig for the control plane, nil without one.
func (s *Site) Kubeconfig() []byte {
	if _, k := s.users(); k != nil {
		return k.Kubeconfig()
	}
	return nil
}

const apiServer, controllerManager, scheduler = "kube-apiserver", "kube-controller-manager", "kube-scheduler"

// StopControllers ends kube-controller-manager and kube-scheduler.
func (s *Site) StopControllers(ctx context.Context) (string, error) {
	if _, k := s.users(); k != nil {
		if err := k.StopControllers(ctx); err != nil {
			return "", err
		}
	}
	return s.recordSwitch(false, controllerManager, scheduler), nil
}

// StartControllers starts both controllers once the API server has been responding for the duration answered.
func (s *Site) StartControllers(ctx context.Context, answered time.Duration) (string, error) {
	if _, k := s.users(); k != nil {
		if err := k.StartControllers(ctx, answered); err != nil {
			return "", err
		}
	}
	return s.recordSwitch(true, controllerManager, scheduler), nil
}

// SwitchAPIServer starts or stops kube-apiserver.
func (s *Site) SwitchAPIServer(ctx context.Context, on bool) (string, error) {
	if _, k := s.users(); k != nil {
		if err := k.SwitchAPIServer(ctx, on); err != nil {
			return "", err
		}
	}
	return s.recordSwitch(on, apiServer), nil
}

// recordSwitch records that components were started or stopped, even if no real control plane runs, and returns a message. It
// resets the cache of each restarted component.
func (s *Site) recordSwitch(on bool, names ...string) string {
	for _, name := range names {
		if runs, known := s.Recorder.Evidence().Components[name]; !on || (known && !runs) {
			s.Recorder.SetComponent(name, on)
			if clients, _ := s.users(); on && clients != nil {
				clients.RestartCache(name)
			}
		}
	}
	return map[bool]string{true: "started: ", false: "stopped: "}[on] + strings.Join(names, ", ")
}
