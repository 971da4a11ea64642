//go:build unix && !linux

package operator

import (
	"context"
	"errors"
	"runtime"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

var errSystem = hint.Add(errors.New("runbooks require Linux, so that firedrill can stop all their processes, but this system is "+runtime.GOOS),
	"use a Linux machine or virtual machine")

func supported() error { return errSystem }

// Main is never asked for a guard here.
func Main([]string) (ran bool) { return false }

// Run says that no program is run here.
func (d *Desk) Run(context.Context, Program) (code int, err error) { return -1, errSystem }

// RunAndLeave says that no program is run here.
func (d *Desk) RunAndLeave(context.Context, Program) (code int, left *Left, err error) {
	return -1, nil, errSystem
}

// Hides says that no program is run here.
func Hides(context.Context, string) error { return errSystem }

// endAll finds nothing: nothing can have been started here.
func endAll(context.Context, string) (ended int, err error) { return 0, nil }

// Run says that no program is run here.
func (Shell) Run(context.Context) (code int, err error) { return -1, errSystem }
