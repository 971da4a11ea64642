package userjob

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// needsNewName reports whether the files must be backdated before the run in the disaster. A job that runs several times under one
// name meets its last backup, unless the cluster serves requests: then it must save one, and may skip a name that exists.
func (h *history) needsNewName(serves bool) bool {
	return h.mayCollide() && (h.every >= h.step || serves)
}

// backdateAll moves the dated files of every run since a time back by one step.
func (h *history) backdateAll(ctx context.Context, since time.Time) error {
	for p, moves := range h.movesBack(since, time.Now()) {
		err := h.catalog.onEachMachine(ctx, p, func(machine harness.Host) error {
			if err := backupfiles.Rearrange(ctx, machine, p.location, backupfiles.Changes{Move: moves}); err != nil {
				return err
			}
			return backupfiles.RelinkOutside(ctx, machine, p.location, moves)
		})
		if err != nil {
			return err
		}
	}
	return h.catalog.scan(ctx)
}

// movesBack returns the moves of backdateAll, the oldest file first, so that none is overwritten. The names have no seconds.
func (h *history) movesBack(since, now time.Time) map[place][]backupfiles.Move {
	var times []time.Time
	for t := now; t.After(since.Add(-time.Minute)); t = t.Add(-time.Minute) {
		times = append(times, t, t.Add(-h.step)) // the first run is backdated already
	}
	slices.SortFunc(times, func(a, b time.Time) int { return b.Compare(a) })

	moves := map[place][]backupfiles.Move{}
	for _, t := range times {
		for _, d := range h.newest {
			p := d.file.place()
			m := backupfiles.Move{From: d.name.At(t), To: d.name.At(t.Add(-h.step)), Modified: t.Add(-h.step)}
			exists := slices.ContainsFunc(h.catalog.files, func(f file) bool { return f.place() == p && f.relativePath() == m.From })
			isKnown := slices.ContainsFunc(moves[p], func(other backupfiles.Move) bool { return other.From == m.From })
			if d.name.IsDated() && exists && !isKnown {
				moves[p] = slices.Insert(moves[p], 0, m)
			}
		}
	}
	return moves
}
