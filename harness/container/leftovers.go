//go:build linux

package container

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/owner"
)

// RemoveKilled removes what killed drills left in the engine, those of the same user and TMPDIR, and does not wait for
// that. It returns a line for people about them, and one about drills that may be over as well: `firedrill clean` is for
// those.
func (r *Runtime) RemoveKilled(ctx context.Context) (lines []string) {
	base, err := owner.Resolve("")
	if err != nil {
		base = "" // no drill of ours left anything
	}
	asking, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	found, err := r.engine.remains(asking)
	if err != nil {
		return nil // a drill needs no housekeeping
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
			_, _ = r.engine.sweepDrill(ctx, c, left) // what stays is found again by the next drill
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

// fateOf is that of a drill's owner, who may be on another machine.
func fateOf(c claim) owner.Fate {
	if c.machine != owner.Machine() {
		return owner.Unknown
	}
	return owner.FateOf(c.base, c.drill)
}
