//go:build unix && !linux

package operator

import (
	"context"
	"errors"
	"runtime"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var errSystem = hint.Add(errors.New("runbooks require Linux, so that firedrill can stop all their processes, but this system is "+runtime.GOOS),
	"run firedrill in a container, with the `docker run` line of `firedrill help mac`")

func supported() error { return errSystem }

// Main returns false, because guard processes exist only on Linux.
func Main([]string) (ran bool) { return false }

// Run returns an error, because it requires Linux.
func (d *Desk) Run(context.Context, Program) (code int, err error) { return -1, errSystem }

// RunAndLeave returns an error, because it requires Linux.
func (d *Desk) RunAndLeave(context.Context, Program) (code int, left *Left, err error) {
	return -1, nil, errSystem
}

// Hides returns an error, because it requires Linux.
func Hides(context.Context, string) error { return errSystem }

// endAll does nothing, because no program can have been started on this system.
func endAll(context.Context, string) (ended int, err error) { return 0, nil }

// Run returns an error, because it requires Linux.
func (Shell) Run(context.Context) (code int, err error) { return -1, errSystem }
