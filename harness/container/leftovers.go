//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
)

const cleaner owner.Cleaner = "containers"

// Main runs the watchdog that removes the containers of a killed run with a user's snapshot, if args, the full command line, select
// it. It never returns then, and otherwise returns false. Without this call at the start of main, a host that is off keeps its data.
func Main(args []string) (ran bool) {
	cleaner.Main(args, func(ctx context.Context, _, killed string) error {
		e, err := connect(ctx, connectTimeout)
		if err != nil {
			return err
		}
		_, err = e.sweepDrills(ctx, func(drill string) bool { return drill == killed })
		return errors.Join(err, e.close())
	})
	return false
}

// EraseIfAbandoned implements optional.ErasingRack. A process on this machine removes the containers, also those that are off.
// The hosts' own watchdogs cover the case that it dies with this process.
func (k *rack) EraseIfAbandoned() error {
	k.hosts.EraseIfAbandoned()
	return k.owner.CleanIfKilled(cleaner)
}

// RemoveKilled starts removing, in the background, the resources of killed drills that had the same user and TMPDIR. It returns
// up to two messages: one lists those resources, and the other lists possible leftovers that require `firedrill clean`.
func (r *Runtime) RemoveKilled(ctx context.Context) (lines []string) {
	base, err := owner.Resolve("")
	if err != nil {
		base = "" // matches no drill of this user
	}
	asking, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	found, err := r.engine.remains(asking)
	if err != nil {
		return nil // cleanup is best effort
	}
	killed := map[claim]*remains{}
	var removed, unsure []string
	for c, left := range found {
		switch fate := fateOf(c); {
		case fate == owner.Killed && c.base == base:
			killed[c] = left
			removed = append(removed, fmt.Sprintf("%s of drill %s", left, c.drill))
		case fate == owner.Killed || fate == owner.Unknown:
			unsure = append(unsure, fmt.Sprintf("%s of drill %s", left, c.drill))
		}
	}
	go func() {
		for c, left := range killed {
			_, _ = r.engine.sweepDrill(ctx, c, left) // the next drill tries again
		}
	}()
	slices.Sort(removed)
	slices.Sort(unsure)
	if len(removed) > 0 {
		lines = append(lines, "cleaning up after killed drills: "+strings.Join(removed, "; "))
	}
	if len(unsure) > 0 {
		lines = append(lines, "the container engine still has "+strings.Join(unsure, "; ")+", possibly no longer in use: run firedrill clean to remove leftovers")
	}
	return lines
}

// fateOf returns the state of the process that owns a drill. It is Unknown if the drill was started on another machine.
func fateOf(c claim) owner.Fate {
	if c.machine != owner.Machine() {
		return owner.Unknown
	}
	return owner.FateOf(c.base, c.drill)
}
