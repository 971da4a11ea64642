package backups

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ErrJobFailed is returned by a Run if the user's job produced no usable backup, so that the drill cannot continue.
var ErrJobFailed = errors.New("the backup job left no usable backup")

// UseJob replaces the drill's backup job with the user's, which handles its own retention. The store then holds uncompressed
// copies for the checks only, and the recovery cannot access them. limit is the timeout for one run on a small database.
func (b *Backups) UseJob(run Run, limit time.Duration) {
	b.run = run
	b.userLimit = limit
	b.Job.Keep = harness.Retention{}
}

// ByUser reports whether UseJob was called.
func (b *Backups) ByUser() bool { return b.userLimit > 0 }

// Keep puts the verified snapshot of a backup into the store.
func (b *Backups) Keep(ctx context.Context, one *harness.Backup, content *os.File) (err error) {
	if one.SHA256, err = b.Store.linkOrPut(ctx, *one, content); err == nil {
		one.Verified = true
		b.noteModTime(ctx, one.Name)
	}
	return err
}

// Scratch returns a temporary directory for uploads and downloads.
func (b *Backups) Scratch() string { return b.Store.scratch }

func (b *Backups) fail(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failure = err
}

func (b *Backups) failed() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failure
}

// RunsInDisaster reports whether the user's job runs once more between the fault and a manual recovery. It does not if the
// fault comes at a random time of the interval, because such a drill measures the loss since the last backup.
func RunsInDisaster(job harness.BackupJob) bool { return job.Every > 0 && job.Age > 0 && job.Dies == 0 }
