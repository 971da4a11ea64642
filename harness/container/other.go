//go:build !linux

package container

import (
	"context"
	"errors"
	"runtime"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var errSystem = hint.Add(errors.New("the hosts must run this firedrill binary, but it was built for "+runtime.GOOS+", not Linux"),
	"run firedrill in a container, with the `docker run` line of `firedrill help mac`")

// ErrChosen means that the selected container engine cannot be used. It is never returned on this platform.
var ErrChosen = errors.New("the chosen Docker engine cannot be used")

// ErrUnfit means that the container engine cannot run hosts. It is never returned on this platform.
var ErrUnfit = errors.New("the Docker engine cannot run hosts")

// Runtime is a stub, because the container runtime requires Linux.
type Runtime struct{}

// New always fails on this platform.
func New(context.Context, Options) (*Runtime, error) { return nil, errSystem }

// Name is "container".
func (r *Runtime) Name() string { return "container" }

// Close does nothing.
func (r *Runtime) Close() error { return nil }

// Build always fails on this platform.
func (r *Runtime) Build(context.Context, string) (harness.Rack, error) { return nil, errSystem }

// FindBaseImage always fails on this platform.
func (r *Runtime) FindBaseImage(context.Context) (string, bool, error) { return "", false, errSystem }

// FetchBaseImage always fails on this platform.
func (r *Runtime) FetchBaseImage(context.Context) error { return errSystem }

// BuildBaseImage always fails on this platform.
func (r *Runtime) BuildBaseImage(context.Context, string) error { return errSystem }

// UsesDiskOf returns false, because there are no containers here.
func (r *Runtime) UsesDiskOf(context.Context, string) bool { return false }

// Available always fails on this platform.
func Available(context.Context) (string, error) { return "", errSystem }

// Sweep does nothing on this platform.
func Sweep(context.Context) ([]string, error) { return nil, nil }

// RemoveKilled does nothing on this platform.
func (r *Runtime) RemoveKilled(context.Context) []string { return nil }

// ReuseContainers does nothing, because there are no containers here.
func (r *Runtime) ReuseContainers() (stop func(ctx context.Context) error) {
	return func(context.Context) error { return nil }
}

// Inspect does nothing on this platform.
func (Options) Inspect(context.Context, *layout.Cluster, func(realhost.Images)) {}

// Supports returns nil, because New already reports that this platform is unsupported.
func Supports(harness.Faultable) error { return nil }

// Main does nothing, because this system has no hosts in containers.
func Main([]string) (ran bool) { return false }
