package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/database"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Hosts are the hosts that the job takes snapshots on.
type Hosts interface {
	Present() []harness.Host
	Render(text, on string) (string, error)
	Etcdutl() string
}

// Backups is the site's own backup job and what it keeps. While clients write it takes a
// snapshot on one host at an interval, and pulls it to the store. It knows nothing of the
// drill and goes on during the disaster; a recovery stops it first. It takes a backup only
// from a cluster that serves: a snapshot of a member without quorum is that member's state,
// and not the cluster's.
type Backups struct {
	Job   harness.BackupJob // Every 0: the site takes no backups
	Store *Store
	// AnyAge: Job.Age is the least age of the newest backup at the strike, so the strike does not wait for a younger one.
	AnyAge bool
	ended  chan struct{} // closed when the job has ended

	recorder *record.Recorder
	hosts    Hosts
	cancel   context.CancelFunc // nil: the job was not started
	bundle   string             // SHA-256 of the bundle of certificates; "": none is kept

	mu        sync.Mutex
	taken     []harness.Backup
	pace      pace
	inventory inventory
}

// pace is when the job may begin the next backup.
type pace struct {
	begun    time.Duration // when the newest was begun
	underWay bool          // it has not ended yet
	looking  bool          // it is kept, and the drill is looking at its content
	held     chan struct{} // closed when another may be begun; nil: it may
}

// New returns the backups of a site. Open comes next, and Close last.
func New(recorder *record.Recorder, hosts Hosts, job harness.BackupJob) *Backups {
	return &Backups{Job: job, Store: &Store{}, ended: make(chan struct{}), recorder: recorder, hosts: hosts}
}

// Start starts the job, if the site takes backups.
func (b *Backups) Start(ctx context.Context) {
	if b.Job.Every == 0 {
		return
	}
	ctx, b.cancel = context.WithCancel(ctx)
	go func() {
		defer close(b.ended)
		if err := crew.Caught(func() { b.work(ctx) }); err != nil {
			b.recorder.Broke("", fmt.Errorf("the backup job panicked: %w", err))
		}
	}()
}

// Stop ends the job, if it was started.
func (b *Backups) Stop() {
	if b.cancel != nil {
		b.cancel()
		<-b.ended
	}
}

// List returns the backups so far, in the order in which they were begun.
func (b *Backups) List() []harness.Backup {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.taken)
}

// Add adds a backup that was taken.
func (b *Backups) Add(one harness.Backup) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.taken, b.pace.underWay = append(b.taken, one), false
}

// NewestFirst returns the backups that are kept now. The error is ErrNoBackup where the site
// takes none.
func (b *Backups) NewestFirst() ([]harness.Backup, error) {
	if b.Job.Every == 0 {
		return nil, fmt.Errorf("%w: this site takes no backups", harness.ErrNoBackup)
	}
	now := b.recorder.Now()
	kept := slices.DeleteFunc(b.List(), func(one harness.Backup) bool { return !one.KeptAt(now) })
	slices.Reverse(kept)
	return kept, nil
}

// work takes backups until ctx ends, or the job dies.
func (b *Backups) work(ctx context.Context) {
	tick := time.NewTicker(b.Job.Every)
	defer tick.Stop()
	for n, kept := 1, 0; b.begin(ctx); n++ {
		begun := b.newest()
		one, err := b.take(ctx, harness.Backup{Name: fmt.Sprintf("backup-%03d.db", n), Begun: begun}, b.hosts.Present(), b.pull)
		stopped := ctx.Err() != nil
		if stopped && !one.Kept() {
			one.Problem = "the job was told to stop while it was taken"
		}
		b.Add(one)
		if stopped {
			return
		}
		if err != nil {
			b.recorder.Broke(one.Host, fmt.Errorf("take backup %s: %w", one.Name, err))
		}
		b.tell(one)
		if one.Kept() {
			kept++
			b.retain(ctx)
		}
		if b.Job.Dies > 0 && kept == b.Job.Dies {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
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

// takeDeadline bounds the taking of one backup, from whichever host.
const takeDeadline = 5 * time.Minute

// onHost is where a snapshot lies on its host until it was pulled.
const onHost = "/root/backup.db"

// backupScript asks for a quorum by a read. endpoint health would refuse where there is an
// alarm, and such a cluster is backed up like any other.
const backupScript = `rm -f ` + onHost + ` && {{etcdctl name}} --command-timeout=2s get health >&2 &&
{{etcdctl name}} snapshot save ` + onHost + ` >&2`

// Try runs the job once more on these hosts, verifies the snapshot, and keeps nothing.
func (b *Backups) Try(ctx context.Context, hosts []harness.Host) (*harness.Backup, error) {
	file := filepath.Join(b.Store.scratch, "tried.db")
	defer os.Remove(file) // Close removes what is left
	one, err := b.take(ctx, harness.Backup{Begun: b.recorder.Now()}, hosts, func(ctx context.Context, h harness.Host, one *harness.Backup) (err error) {
		if one.Bytes, err = copyOff(ctx, h, file); err == nil {
			_, err = dataset.Verify(ctx, file)
		}
		if one.Verified, one.Problem = err == nil, ""; errors.Is(err, dataset.ErrDamaged) {
			one.Problem, err = "the snapshot does not verify: "+err.Error(), nil
		}
		return err
	})
	return &one, err
}

// take takes one backup from the first host whose etcd can give one. What etcd refuses is the
// backup's Problem; the error is the harness's.
func (b *Backups) take(ctx context.Context, begun harness.Backup, hosts []harness.Host, pull func(context.Context, harness.Host, *harness.Backup) error) (one harness.Backup, err error) {
	one = begun
	defer func() {
		if !one.Kept() {
			one.Took = b.recorder.Now() - one.Begun
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, takeDeadline+b.recorder.Slack(takeDeadline))
	defer cancel()
	one.Problem = "no host is there to take it from"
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

// pull copies the snapshot from its host and keeps it: once its checksum was found right, or
// as it came where the job verifies nothing.
func (b *Backups) pull(ctx context.Context, h harness.Host, one *harness.Backup) error {
	partial := filepath.Join(b.Store.scratch, one.Name)
	defer func() { _ = os.Remove(partial) }() // Close removes what is left
	var err error
	if one.Bytes, err = copyOff(ctx, h, partial); err != nil {
		one.Problem = err.Error()
		return fmt.Errorf("keep backup %s: %w", one.Name, err)
	}
	pulled := b.recorder.Now()
	one.Snapshot = pulled - one.Begun
	if !b.Job.Unverified {
		if _, err = dataset.Verify(ctx, partial); err != nil {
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
	if one.SHA256, err = b.Store.put(ctx, one.Name, partial); err != nil {
		one.Problem = err.Error()
		if ctx.Err() != nil { // the store may have taken it all the same
			err = errors.Join(err, b.withdraw(ctx, one.Name))
		}
		return err
	}
	// It counts as kept from now on, and the strike waits until the drill has looked at it.
	b.looks(true)
	defer b.looks(false)
	kept := b.recorder.Now()
	one.Upload, one.Took = kept-verified, kept-one.Begun
	one.Verified, one.Unverified, one.Problem = !b.Job.Unverified, b.Job.Unverified, ""
	return b.look(ctx, h, one)
}

func (b *Backups) looks(now bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pace.looking = now
}

// look records what is in a backup that is kept. Only the drill needs that, so it comes last
// and is no part of what the backup took. If the host is lost meanwhile, nobody could prove
// anything about a cluster that was restored from this backup: it is removed from the store.
func (b *Backups) look(ctx context.Context, h harness.Host, one *harness.Backup) error {
	b.justKept(ctx, one.Name)
	begun := b.recorder.Now()
	known, err := b.status(ctx, h, one)
	one.Status = b.recorder.Now() - begun
	if known {
		return nil
	}
	one.Verified, one.Unverified = false, false
	return errors.Join(err, b.withdraw(ctx, one.Name))
}

// withdraw removes a backup from the store, even if the job was told to stop.
func (b *Backups) withdraw(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeDeadline)
	defer cancel()
	return b.Store.remove(ctx, name)
}

// status records what is in the snapshot on its host. If that is not known, the reason is
// the backup's problem.
func (b *Backups) status(ctx context.Context, h harness.Host, one *harness.Backup) (known bool, err error) {
	status, err := database.ReadStatus(ctx, h, b.hosts.Etcdutl(), onHost)
	switch {
	case err != nil:
		one.Problem = err.Error()
		return false, fmt.Errorf("ask what is in backup %s: %w", one.Name, err)
	case status.Problem != "":
		one.Problem = status.Problem
		return false, nil
	}
	one.Hash, one.Revision, one.Keys, one.Size = status.Hash, status.Revision, status.Keys, status.Size
	return true, nil
}

// copyOff copies the snapshot from its host and returns its size.
func copyOff(ctx context.Context, h harness.Host, path string) (size int64, err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return 0, err
	}
	err = h.Download(ctx, onHost, f)
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		size, err = f.Seek(0, io.SeekEnd)
	}
	return size, errors.Join(err, f.Close())
}
