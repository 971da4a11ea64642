package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// Bring calls bring with the local path of the newest valid backup, after skipping back valid ones. It verifies each backup
// again, and skips damaged ones as an operator would. A backup that cannot be read is an error. Bring records every backup that
// it examined, and returns a description of its choice.
func (b *Backups) Bring(ctx context.Context, host string, back int, bring func(file string) error) (chose string, err error) {
	kept, err := b.NewestFirst()
	if err != nil {
		return "", err
	}
	return b.choose(ctx, kept, host, back, func(_ harness.Backup, file string) error { return bring(file) })
}

// BringBefore is Bring for the backups that were finished before a time.
func (b *Backups) BringBefore(ctx context.Context, host string, before time.Time, back int, bring func(file string) error) (chose string, err error) {
	kept, err := b.NewestFirst()
	if err != nil {
		return "", err
	}
	kept = slices.DeleteFunc(kept, func(one harness.Backup) bool { return !b.KeptTime(one).Before(before) })
	return b.choose(ctx, kept, host, back, func(_ harness.Backup, file string) error { return bring(file) })
}

// choose implements Bring for the backups in kept, which is sorted newest first.
func (b *Backups) choose(ctx context.Context, kept []harness.Backup, host string, back int, bring func(one harness.Backup, file string) error) (string, error) {
	passed, usable := "", 0
	for _, one := range kept {
		record := harness.FetchRecord{Backup: one.Name, Host: host, At: b.recorder.Now()}
		file, done, err := b.File(ctx, one, &record)
		if err == nil && back == 0 {
			carried := time.Now()
			err = bring(one, file)
			record.Carry = time.Since(carried)
			record.Brought = err == nil
		}
		done()
		b.recorder.AddFetch(record)
		switch {
		case errors.Is(err, ErrUnfit):
			passed += fmt.Sprintf("skipped %s: %v\n", one.Name, err)
		case err != nil:
			return "", err
		case back > 0:
			back--
			usable++
		default:
			return passed + fmt.Sprintf("%s: hash %x, revision %d, total keys %d, total size %d", one.Name, one.Hash, one.Revision, one.Keys, one.Size), nil
		}
	}
	return "", fmt.Errorf("%s%w in %s: %d were taken, and %d skipped", passed, harness.ErrNoBackup, b.Store.objects, len(kept), len(kept)-usable)
}

// Every machine gets a copy of the older backups, so their number and their size together are limited.
const (
	maxOlder      = 3
	maxOlderBytes = 256 << 20
)

// BringRecent calls bring for the newest valid backup, as Bring does, and then for a few older ones, newest first. The size
// limit does not apply to the first older backup. Only the newest is recorded as fetched.
func (b *Backups) BringRecent(ctx context.Context, bring func(one harness.Backup, file string, newest bool) error) (chose string, err error) {
	kept, err := b.NewestFirst()
	if err != nil {
		return "", err
	}
	var newest harness.Backup
	chose, err = b.choose(ctx, kept, "", 0, func(one harness.Backup, file string) error {
		newest = one
		return bring(one, file, true)
	})
	if err != nil {
		return "", err
	}
	for _, one := range fewOlder(kept, newest) {
		file, done, err := b.File(ctx, one, &harness.FetchRecord{})
		if err == nil {
			err = bring(one, file, false)
		}
		done()
		if err != nil && !errors.Is(err, ErrUnfit) {
			return "", err
		}
	}
	return chose, nil
}

// fewOlder returns the backups that precede the given one, up to maxOlder and maxOlderBytes. kept is sorted newest first.
func fewOlder(kept []harness.Backup, than harness.Backup) (older []harness.Backup) {
	var bytes int64
	for _, one := range kept {
		if one.Begun >= than.Begun {
			continue
		}
		bytes += one.Bytes
		if len(older) == maxOlder || (len(older) > 0 && bytes > maxOlderBytes) {
			break
		}
		older = append(older, one)
	}
	return older
}

// KeptTime returns when a backup was stored, by the wall clock.
func (b *Backups) KeptTime(one harness.Backup) time.Time {
	return time.Now().Add(one.Begun + one.Took - b.recorder.Now())
}

// File returns the path of a local file with the backup, after verifying it again. It fills in record with the time taken and,
// if the error is ErrUnfit, with the problem.
func (b *Backups) File(ctx context.Context, one harness.Backup, record *harness.FetchRecord) (path string, done func(), err error) {
	defer func() {
		if errors.Is(err, ErrUnfit) {
			record.Problem = err.Error()
		}
	}()
	if b.Store.Dir != "" { // the backup is already a local file, with an embedded checksum
		path = filepath.Join(b.Store.Dir, one.Name)
		done = func() {}
		if b.Once && one.Verified && !b.recorder.Marked(harness.ProcedureBegan) { // nothing has had access to it yet
			record.Bytes = one.Bytes
			return path, done, nil
		}
	} else {
		begun := time.Now()
		path, done, err = b.Store.fetch(ctx, one.Name, one.SHA256, record.Host)
		record.Read = time.Since(begun)
		if err != nil {
			return "", func() {}, err
		}
	}
	begun := time.Now()
	record.Bytes, err = dataset.Verify(ctx, path)
	record.Verify = time.Since(begun)
	if err != nil {
		done()
		if errors.Is(err, dataset.ErrDamaged) {
			err = fmt.Errorf("%w: %w", ErrUnfit, err)
		}
		return "", func() {}, fmt.Errorf("verify backup %s: %w", one.Name, err)
	}
	return path, done, nil
}

// KeepBundle stores a certificate bundle next to the backups.
func (b *Backups) KeepBundle(ctx context.Context, write func(io.Writer) error) (err error) {
	file := filepath.Join(b.Store.scratch, b.Job.Bundle)
	f, err := os.OpenFile(file, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("write the certificate bundle: %w", err)
	}
	defer func() { err = errors.Join(err, os.Remove(file)) }()
	if err = errors.Join(write(f), f.Close()); err != nil {
		return err
	}
	b.bundle, err = b.Store.put(ctx, b.Job.Bundle, file)
	return err
}

// BundleFile downloads the certificate bundle to a local file, for use on one host.
func (b *Backups) BundleFile(ctx context.Context, host string) (path string, done func(), err error) {
	if b.Job.Bundle == "" {
		return "", func() {}, fmt.Errorf("%w: this scenario stores no certificate bundle", harness.ErrNoBackup)
	}
	return b.Store.fetch(ctx, b.Job.Bundle, b.bundle, host)
}
