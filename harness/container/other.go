//go:build !linux

package container

import (
	"context"
	"errors"
	"runtime"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
)

var errSystem = hint.Add(errors.New("the hosts must run this firedrill binary, but it was built for "+runtime.GOOS+", not Linux"),
	"run firedrill on Linux, for example in a virtual machine")

// ErrChosen is for engines that the user chose, and none is used here.
var ErrChosen = errors.New("the chosen Docker engine cannot be used")

// ErrUnfit is for engines that cannot run hosts, and none is asked here.
var ErrUnfit = errors.New("the Docker engine cannot run hosts")

// Runtime cannot be had here.
type Runtime struct{}

// New says that there is no such runtime here.
func New(context.Context, Options) (*Runtime, error) { return nil, errSystem }

// Name is "container".
func (r *Runtime) Name() string { return "container" }

// Close does nothing.
func (r *Runtime) Close() error { return nil }

// Build says that there is no such runtime here.
func (r *Runtime) Build(context.Context, string) (harness.Rack, error) { return nil, errSystem }

// HasBaseImage says that there is no such runtime here.
func (r *Runtime) HasBaseImage(context.Context) (bool, error) { return false, errSystem }

// UsesDiskOf returns false, because there are no containers here.
func (r *Runtime) UsesDiskOf(context.Context, string) bool { return false }

// Available says that there is no such runtime here.
func Available(context.Context) (string, error) { return "", errSystem }

// Sweep finds nothing: nothing can have been started here.
func Sweep(context.Context) ([]string, error) { return nil, nil }

// RemoveKilled finds nothing: nothing can have been started here.
func (r *Runtime) RemoveKilled(context.Context) []string { return nil }

// ReuseContainers does nothing, because there are no containers here.
func (r *Runtime) ReuseContainers() (stop func(ctx context.Context) error) {
	return func(context.Context) error { return nil }
}

// Inspect shows nothing, because there are no images here.
func (Options) Inspect(context.Context, *layout.Cluster, func(realhost.Images)) {}

// Supports leaves it to New to say that there is no such runtime here.
func Supports(harness.Faultable) error { return nil }
