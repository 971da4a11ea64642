//go:build !linux

package process

import (
	"context"
	"errors"
	goruntime "runtime"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var errSystem = hint.Add(errors.New("the process runtime requires Linux, but this system is "+goruntime.GOOS),
	"run firedrill in a container, with the `docker run` line of `firedrill help mac`")

// Options are the settings of a runtime.
type Options struct {
	Dir       string
	EtcdBin   string
	EtcdOn    *map[string]string
	UpgradeTo string
}

// Runtime is a stub, because the process runtime requires Linux.
type Runtime struct{}

// New returns an error, because the process runtime requires Linux.
func New(Options) (*Runtime, error) { return nil, errSystem }

// Name is "process".
func (r *Runtime) Name() string { return "process" }

// Build returns an error, because the process runtime requires Linux.
func (r *Runtime) Build(context.Context, string) (harness.Rack, error) { return nil, errSystem }

// Sweep finds nothing: nothing can have been started here.
func Sweep(context.Context, string) ([]string, error) { return nil, nil }

// RemoveKilled finds nothing: nothing can have been started here.
func RemoveKilled(context.Context) []string { return nil }

// Supports returns nil. New reports that the system is unsupported.
func Supports(harness.Faultable) error { return nil }

func cleanerMain([]string) {}
