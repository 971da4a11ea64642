package extract

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// openBackup reads the backup. Of a folder, that is the newest one that still has what is missing. The caller must close its file.
func (o Options) openBackup(ctx context.Context, against *opened) (*opened, error) {
	if s := o.openInPlace(ctx, o.Backup, dataset.Keys); s != nil {
		return s, nil
	}
	newest, err := snapshot.Locate(ctx, o.Backup, o.Query)
	if err != nil {
		return nil, err
	}
	defer newest.Close()
	if newest.Object == "" {
		return o.fetch(ctx, newest, o.Backup, dataset.Keys)
	}
	if err := checkChoice(newest, o.Backup, len(against.Members) > 0 && !o.RestoredSince); err != nil {
		return nil, err
	}

	c := choice{Options: o, against: against}
	if err := c.search(ctx, newest); err != nil {
		c.closeBest()
		return nil, err
	}
	c.best.warnings = append(c.best.warnings, remarksOn(newest)...)
	return c.best, nil
}

// fitness says how well a backup of a folder suits an extraction.
type fitness int

const (
	unusable      fitness = iota // it lacks the selection, or does not precede the second snapshot
	nothingToDo                  // the second snapshot has all that it has
	afterDeletion                // it has something that is missing, but an earlier deletion took more
	fit
)

// choice is the search for a backup in a folder.
type choice struct {
	Options
	against *opened

	best    *opened
	source  *snapshot.Source // of best
	fitness fitness          // of best
	refusal error            // why the newest unusable backup is so
}

// search sets best, or fails. It does not pass over a backup that cannot be read, because that may have later values.
func (c *choice) search(ctx context.Context, newest *snapshot.Source) error {
	if err := c.try(ctx, newest); err != nil || c.fitness == fit {
		return err
	}
	for source, err := range newest.Others(ctx) {
		if c.fitness == fit && (err != nil || !source.MayBeNewerThan(c.source)) {
			break
		}
		if err == nil {
			err = c.try(ctx, source)
		}
		if err != nil {
			return err
		}
	}
	if c.best == nil {
		return fmt.Errorf("no backup in %s can be used. The newest: %w", snapshot.Redacted(c.Backup), c.refusal)
	}
	return context.Cause(ctx)
}

func (c *choice) try(ctx context.Context, source *snapshot.Source) error {
	backup, err := c.fetch(ctx, source, c.Backup, dataset.Keys)
	if err != nil {
		return err
	}

	got := unusable
	switch x, problem := c.extract(ctx, backup, c.against, nil); {
	case errors.Is(problem, ErrNotInBackup) || errors.As(problem, new(mismatch)):
		c.refusal = cmp.Or(c.refusal, problem)
	case problem != nil:
		err = problem
	case !x.hasWork() && x.count(Unreadable) == 0:
		got = nothingToDo
	case x.followsDeletion:
		got = afterDeletion
	default:
		got = fit
	}

	if got > c.fitness || (got == fit && backup.Revision > c.best.Revision) {
		c.closeBest()
		c.best = backup
		c.source = source
		c.fitness = got
		return nil
	}
	return errors.Join(err, backup.file.Close())
}

func (c *choice) closeBest() {
	if c.best != nil {
		_ = c.best.file.Close() // it was only read
	}
}
