package backups

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Truncate truncates a backup in the store, and the operator's copy of it. The job's record of the backup is unchanged.
func (b *Backups) Truncate(ctx context.Context, one harness.Backup, size int64) error {
	path, done, err := b.Store.fetch(ctx, one.Name, one.SHA256, "desk")
	if err != nil {
		return err
	}
	defer done()
	if err := os.Truncate(path, size); err != nil {
		return err
	}
	if _, err = b.Store.put(ctx, one.Name, path); err == nil && b.operatorDir() != "" {
		err = os.Truncate(filepath.Join(b.operatorDir(), one.Name), size)
	}
	return err
}

// Remove removes a backup from the store, and the operator's copy of it.
func (b *Backups) Remove(ctx context.Context, one harness.Backup) error {
	err := b.withdraw(ctx, one.Name)
	if desk := b.operatorDir(); desk != "" {
		err = errors.Join(err, os.Remove(filepath.Join(desk, one.Name)))
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.taken[slices.Index(b.taken, one)].Removed = b.recorder.Now()
	return err
}

// isSpoiled reports whether a complication has damaged or removed a backup. Listings hide the damage, because the recovery must
// detect it.
func (b *Backups) isSpoiled(one harness.Backup) bool {
	c := b.recorder.Evidence().Complication
	return c != nil && slices.ContainsFunc(b.List(), func(hit harness.Backup) bool { return hit.Name == c.Backup && hit.SameRun(one) })
}
