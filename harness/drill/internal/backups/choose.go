package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
)

// Bring gives the newest backup that verifies to bring, as a local file, or one that is back
// places older. Each is verified again as it is read. One that was damaged since is passed
// over, as an operator would; one that cannot be read is an error. It returns what it chose,
// and records everything that it looked at.
func (b *Backups) Bring(ctx context.Context, host string, back int, bring func(file string) error) (chose string, err error) {
	kept, err := b.NewestFirst()
	if err != nil {
		return "", err
	}
	passed, usable := "", 0
	for _, one := range kept {
		record := harness.FetchRecord{Backup: one.Name, Host: host, At: b.recorder.Now()}
		file, done, err := b.File(ctx, one, &record)
		if err == nil && back == 0 {
			carried := time.Now()
			err = bring(file)
			record.Carry, record.Brought = time.Since(carried), err == nil
		}
		done()
		b.recorder.AddFetch(record)
		switch {
		case errors.Is(err, ErrUnfit):
			passed += fmt.Sprintf("passed over %s: %v\n", one.Name, err)
		case err != nil:
			return "", err
		case back > 0:
			back, usable = back-1, usable+1
		default:
			return passed + fmt.Sprintf("%s: hash %x, revision %d, total keys %d, total size %d", one.Name, one.Hash, one.Revision, one.Keys, one.Size), nil
		}
	}
	return "", fmt.Errorf("%s%w in %s: %d were taken, and %d passed over", passed, harness.ErrNoBackup, b.Store.objects, len(kept), len(kept)-usable)
}

// File makes a local file of a backup, verified once more. The record gets how long that took,
// and why the backup is ErrUnfit if it is.
func (b *Backups) File(ctx context.Context, one harness.Backup, record *harness.FetchRecord) (path string, done func(), err error) {
	defer func() {
		if errors.Is(err, ErrUnfit) {
			record.Problem = err.Error()
		}
	}()
	if b.Store.Dir != "" { // it is a file already, with a hash of its own
		path, done = filepath.Join(b.Store.Dir, one.Name), func() {}
	} else {
		begun := time.Now()
		path, done, err = b.Store.fetch(ctx, one.Name, one.SHA256, record.Host)
		if record.Read = time.Since(begun); err != nil {
			return "", func() {}, err
		}
	}
	begun := time.Now()
	record.Bytes, err = dataset.Verify(ctx, path)
	if record.Verify = time.Since(begun); err != nil {
		done()
		if errors.Is(err, dataset.ErrDamaged) {
			err = fmt.Errorf("%w: %w", ErrUnfit, err)
		}
		return "", func() {}, fmt.Errorf("verify backup %s: %w", one.Name, err)
	}
	return path, done, nil
}

// KeepBundle keeps a bundle of certificates beside the backups.
func (b *Backups) KeepBundle(ctx context.Context, write func(io.Writer) error) (err error) {
	file := filepath.Join(b.Store.scratch, b.Job.Bundle)
	f, err := os.OpenFile(file, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("write the bundle of certificates: %w", err)
	}
	defer func() { err = errors.Join(err, os.Remove(file)) }()
	if err = errors.Join(write(f), f.Close()); err != nil {
		return err
	}
	b.bundle, err = b.Store.put(ctx, b.Job.Bundle, file)
	return err
}

// BundleFile makes a local file of the bundle of certificates, for one host.
func (b *Backups) BundleFile(ctx context.Context, host string) (path string, done func(), err error) {
	if b.Job.Bundle == "" {
		return "", func() {}, fmt.Errorf("%w: this site keeps no bundle of certificates", harness.ErrNoBackup)
	}
	return b.Store.fetch(ctx, b.Job.Bundle, b.bundle, host)
}
