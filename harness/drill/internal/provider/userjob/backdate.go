package userjob

import (
	"context"
	"errors"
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
		for _, ofRun := range byRun(moves) {
			if err := h.backdateRun(ctx, p, ofRun); err != nil {
				return err
			}
		}
		err := h.catalog.onEachMachine(ctx, p, func(machine harness.Host) error {
			if err := backupfiles.RelinkOutside(ctx, machine, p.location, moves); err != nil {
				return err
			}
			return backupfiles.RenameInTextsOutside(ctx, machine, p.location, moves, since)
		})
		if err != nil {
			return err
		}
	}
	return h.catalog.scan(ctx)
}

// byRun splits a list of moves wherever their time changes.
func byRun(moves []backupfiles.Move) (runs [][]backupfiles.Move) {
	for i, m := range moves {
		if i == 0 || !m.Modified.Equal(moves[i-1].Modified) {
			runs = append(runs, nil)
		}
		runs[len(runs)-1] = append(runs[len(runs)-1], m)
	}
	return runs
}

// backdateRun renames the files of one run, and changes the timestamps in them.
func (h *history) backdateRun(ctx context.Context, p place, moves []backupfiles.Move) error {
	err := h.catalog.onEachMachine(ctx, p, func(machine harness.Host) error {
		return backupfiles.Rearrange(ctx, machine, p.location, backupfiles.Changes{Move: moves})
	})
	if err := errors.Join(err, h.catalog.scan(ctx)); err != nil {
		return err
	}
	to := moves[0].Modified
	for _, d := range h.datedBackups() {
		wasMoved := slices.ContainsFunc(moves, func(m backupfiles.Move) bool { return m.To == d.name.At(to) })
		if d.file.place() == p && wasMoved {
			err = errors.Join(err, h.catalog.redate(ctx, redating{p, d.name.StampAt(to.Add(h.step)), d.name.StampAt(to)}))
		}
	}
	return err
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
