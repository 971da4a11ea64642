package pods

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Runtime makes hosts out of pods. It implements harness.Runtime.
type Runtime struct {
	cluster *cluster
	shape   shape
}

var _ harness.Runtime = (*Runtime)(nil)

// New returns the runtime, or an error with a hint if it cannot work. It creates no Kubernetes objects.
func New(ctx context.Context, o Options) (*Runtime, error) {
	s, err := o.shape()
	if err != nil {
		return nil, err
	}
	c, err := connect(ctx, o)
	if err != nil {
		return nil, err
	}
	return &Runtime{cluster: c, shape: s}, nil
}

// Name is "kubernetes".
func (r *Runtime) Name() string { return "kubernetes" }

// Build creates the drill's Job, starts sending heartbeats to it, and returns a rack without hosts.
func (r *Runtime) Build(ctx context.Context, drill string) (harness.Rack, error) {
	k, err := newRack(ctx, r, drill)
	if err != nil {
		return nil, fmt.Errorf("set up the hosts for drill %s: %w", drill, err)
	}
	return k, nil
}
