//go:build !linux

package process

import (
	"context"
	"errors"
	goruntime "runtime"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

var errSystem = hint.Add(errors.New("the process runtime requires Linux, but this system is "+goruntime.GOOS),
	"use a Linux machine or virtual machine")

// Options are the settings of a runtime.
type Options struct {
	Dir       string
	EtcdBin   string
	EtcdOn    *map[string]string
	UpgradeTo string
}

// Runtime cannot be had here.
type Runtime struct{}

// New says that there is no such runtime here.
func New(Options) (*Runtime, error) { return nil, errSystem }

// Name is "process".
func (r *Runtime) Name() string { return "process" }

// Build says that there is no such runtime here.
func (r *Runtime) Build(context.Context, string) (harness.Rack, error) { return nil, errSystem }

// Sweep finds nothing: nothing can have been started here.
func Sweep(context.Context, string) ([]string, error) { return nil, nil }

// RemoveKilled finds nothing: nothing can have been started here.
func RemoveKilled(context.Context) []string { return nil }

// Supports leaves it to New to say that there is no such runtime here.
func Supports(harness.Faultable) error { return nil }
