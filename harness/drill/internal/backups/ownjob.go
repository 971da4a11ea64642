package backups

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/database"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// runOwn is the Run of the drill's own job.
func (b *Backups) runOwn(ctx context.Context, n int) ([]harness.Backup, error) {
	one, err := b.take(ctx, harness.Backup{Name: fmt.Sprintf("backup-%03d.db", n), Begun: b.newest()}, b.hosts.Present(), b.pull)
	switch {
	case ctx.Err() == nil:
		b.tell(one)
	case !one.Kept():
		one.Problem = "the job was stopped during this backup"
	}
	if err != nil {
		err = fmt.Errorf("take backup %s on %s: %w", one.Name, one.Host, err)
	}
	return []harness.Backup{one}, err
}

func (b *Backups) tell(one harness.Backup) {
	if !one.Kept() {
		b.recorder.Say(harness.BackupEvent, one.Host, "backup %s failed: %s", one.Name, one.Problem)
		return
	}
	how := ""
	if one.Unverified {
		how = ", not verified"
	}
	b.recorder.SayRoutine(harness.BackupEvent, one.Host, "backup %s: revision %d, %s, %d bytes%s", one.Name, one.Revision, words.Count(int(one.Keys), "key"), one.Bytes, how)
}

// takeDeadline is the fixed part of the time limit for one backup. A large database gets more time.
const takeDeadline = 5 * time.Minute

// passes is how often a backup reads the data: it is saved, downloaded, verified, stored and inspected.
const passes = 5

// onHost is the path at which a snapshot is saved on its host, before it is downloaded.
const onHost = "/root/backup.db"

// backupScript confirms with a read that the cluster has a quorum, and saves a snapshot. It avoids `endpoint health`, which
// fails during an alarm, because a cluster with an alarm must be backed up too.
const backupScript = `rm -f ` + onHost + ` && {{etcdctl name}} --command-timeout=2s get health >&2 &&
{{etcdctl name}} snapshot save ` + onHost + ` >&2`

// Try runs the job once more on these hosts, verifies the snapshot, and keeps nothing.
func (b *Backups) Try(ctx context.Context, hosts []harness.Host) (*harness.Backup, error) {
	one, err := b.take(ctx, harness.Backup{Begun: b.recorder.Now()}, hosts, func(ctx context.Context, h harness.Host, one *harness.Backup) (err error) {
		one.Bytes, err = dataset.VerifyStream(func(w io.Writer) error { return h.Download(ctx, onHost, w) })
		one.Verified = err == nil
		one.Problem = ""
		if errors.Is(err, dataset.ErrDamaged) {
			one.Problem = "the snapshot failed verification: " + err.Error()
			err = nil
		}
		return err
	})
	return &one, err
}

// take takes one backup from the first host whose etcd can provide it. A failure of etcd is reported in the backup's Problem.
// An error means that firedrill itself failed.
func (b *Backups) take(ctx context.Context, begun harness.Backup, hosts []harness.Host, pull func(context.Context, harness.Host, *harness.Backup) error) (one harness.Backup, err error) {
	one = begun
	defer func() {
		if !one.Kept() {
			one.Took = b.recorder.Now() - one.Begun
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, takeDeadline+passes*b.recorder.Slack(takeDeadline))
	defer cancel()
	one.Problem = "no host is available to take the backup from"
	for _, h := range hosts {
		one.Host = h.Name()
		script, err := b.hosts.Render(backupScript, h.Name())
		if err != nil {
			return one, err
		}
		out, err := h.Run(ctx, script)
		if errors.Is(err, harness.ErrHostOff) || errors.Is(err, harness.ErrHostGone) {
			one.Problem = err.Error()
			continue
		}
		if err != nil {
			one.Problem = err.Error()
			return one, ignoreEnd(ctx, err)
		}
		if out.ExitCode != 0 {
			one.Problem = words.LastLine(out.Stderr)
			continue
		}
		err = pull(ctx, h, &one)
		if b.recorder.HasLargeDatabase() {
			_, _ = h.Run(ctx, "rm -f "+onHost) // this only saves space, and the host may be lost
		}
		return one, ignoreEnd(ctx, err)
	}
	return one, nil
}

// ignoreEnd drops errors that only say that the job was told to stop, or that the host was
// lost while the snapshot was copied.
func ignoreEnd(ctx context.Context, err error) error {
	if ctx.Err() != nil || errors.Is(err, harness.ErrHostOff) || errors.Is(err, harness.ErrHostGone) {
		return nil
	}
	return err
}

// pull downloads the snapshot from its host, verifies its checksum unless Job.Unverified is set, and stores it.
func (b *Backups) pull(ctx context.Context, h harness.Host, one *harness.Backup) error {
	partial := filepath.Join(b.Store.scratch, one.Name)
	defer func() { _ = os.Remove(partial) }() // Close removes what is left
	var err error
	if one.Bytes, err = downloadSnapshot(ctx, h, partial); err != nil {
		one.Problem = err.Error()
		return fmt.Errorf("store backup %s: %w", one.Name, err)
	}
	pulled := b.recorder.Now()
	one.Snapshot = pulled - one.Begun
	sum := ""
	if !b.Job.Unverified {
		if sum, err = verifiedSum(ctx, partial); err != nil {
			one.Problem = err.Error()
			if errors.Is(err, dataset.ErrDamaged) {
				return nil
			}
			return fmt.Errorf("verify backup %s: %w", one.Name, err)
		}
	}
	verified := b.recorder.Now()
	if !b.Job.Unverified {
		one.Verify = verified - pulled
	}
	if one.SHA256, err = b.Store.moveOrPut(ctx, *one, partial, sum); err != nil {
		one.Problem = err.Error()
		if ctx.Err() != nil { // the upload may have succeeded anyway
			err = errors.Join(err, b.withdraw(ctx, one.Name))
		}
		return err
	}
	// The backup counts as stored from now on. The fault is delayed until the drill has inspected it.
	b.setInspecting(true)
	defer b.setInspecting(false)
	kept := b.recorder.Now()
	one.Upload = kept - verified
	one.Took = kept - one.Begun
	one.Verified = !b.Job.Unverified
	one.Unverified = b.Job.Unverified
	one.Problem = ""
	if err := b.look(ctx, h, one); err != nil {
		return err
	}
	return b.prepare(ctx, *one) // afterwards, because the copies would push the snapshot out of the page cache
}

func (b *Backups) setInspecting(now bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pace.looking = now
}

// look records the revision, hash and size of a stored backup. Only the drill needs them, so this step comes last and does not
// count towards the backup's duration. If they cannot be read, for example because the host is lost, the backup is removed from
// the store: a restore from it could not be checked.
func (b *Backups) look(ctx context.Context, h harness.Host, one *harness.Backup) error {
	b.noteModTime(ctx, one.Name)
	begun := b.recorder.Now()
	known, err := b.status(ctx, h, one)
	one.Status = b.recorder.Now() - begun
	if known {
		return nil
	}
	one.Verified = false
	one.Unverified = false
	return errors.Join(err, b.withdraw(ctx, one.Name))
}

// withdraw removes a backup from the store, even if the job was told to stop.
func (b *Backups) withdraw(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeDeadline)
	defer cancel()
	return b.Store.remove(ctx, name)
}

// status fills in the backup's hash, revision, key count and size from the snapshot on its host. On failure it sets
// one.Problem.
func (b *Backups) status(ctx context.Context, h harness.Host, one *harness.Backup) (known bool, err error) {
	if b.recorder.HasLargeDatabase() {
		// bbolt turns read-ahead off (MADV_RANDOM in bolt_unix.go), so etcdutl reads an uncached file one page at a time.
		_, _ = h.Run(ctx, "cat "+onHost+" >/dev/null") // ReadStatus reports a problem
	}
	status, err := database.ReadStatus(ctx, h, b.hosts.Etcdutl(), onHost)
	switch {
	case err != nil:
		one.Problem = err.Error()
		return false, fmt.Errorf("inspect backup %s: %w", one.Name, err)
	case status.Problem != "":
		one.Problem = status.Problem
		return false, nil
	}
	one.Hash = status.Hash
	one.Revision = status.Revision
	one.Keys = status.Keys
	one.Size = status.Size
	return true, nil
}

// verifiedSum verifies a snapshot, and returns the SHA-256 of its file from the same pass.
func verifiedSum(ctx context.Context, path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	defer context.AfterFunc(ctx, func() { _ = f.Close() })()

	sum := dataset.NewChecksum()
	if _, err := io.Copy(sum, f); err != nil {
		return "", err
	}
	if err := sum.Check(); err != nil {
		_, exact := dataset.Verify(ctx, path) // it also recognizes a truncated file
		return "", cmp.Or(exact, err)
	}
	return hex.EncodeToString(sum.Sum()), nil
}

// downloadSnapshot copies the snapshot from its host and returns its size. The file is temporary, so it is not synced.
func downloadSnapshot(ctx context.Context, h harness.Host, path string) (size int64, err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return 0, err
	}
	err = h.Download(ctx, onHost, f)
	if err == nil {
		size, err = f.Seek(0, io.SeekEnd)
	}
	return size, errors.Join(err, f.Close())
}
