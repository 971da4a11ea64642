package site

import (
	"context"
	"time"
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
	// StartControllers starts them once the API server has answered for that long.
	StartControllers(ctx context.Context, answered time.Duration) error
}

// SetKubernetes says which control plane there is; nil: none.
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

// StopControllers ends kube-controller-manager and kube-scheduler, if there are any.
func (s *Site) StopControllers(ctx context.Context) (string, error) {
	_, k := s.users()
	if k == nil {
		return "this drill has no Kubernetes: nothing to stop", nil
	}
	if err := k.StopControllers(ctx); err != nil {
		return "", err
	}
	s.controllersStopped.Store(true)
	return "stopped: kube-controller-manager, kube-scheduler", nil
}

// StartControllers starts them once the API server has answered for that long.
func (s *Site) StartControllers(ctx context.Context, answered time.Duration) (string, error) {
	_, k := s.users()
	if k == nil {
		return "this drill has no Kubernetes: nothing to start", nil
	}
	if err := k.StartControllers(ctx, answered); err != nil {
		return "", err
	}
	s.controllersStopped.Store(false)
	return "started: kube-controller-manager, kube-scheduler", nil
}

// ControllersStopped reports whether the recovery has stopped the controllers, and not started them again.
func (s *Site) ControllersStopped() bool { return s.controllersStopped.Load() }
