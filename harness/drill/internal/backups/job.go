package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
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
	AnyAge    bool
	Placement *Placement    // nil: the hosts are not real ones
	ended     chan struct{} // closed when the job has ended

	recorder  *record.Recorder
	hosts     Hosts
	run       Run
	userLimit time.Duration      // bounds a run of the user's own job; 0: the job is ours
	cancel    context.CancelFunc // nil: the job was not started
	bundle    string             // SHA-256 of the bundle of certificates; "": none is kept

	mu        sync.Mutex
	taken     []harness.Backup
	pace      pace
	failure   error // that ended the user's job
	inventory inventory
}

// pace is when the job may begin the next backup.
type pace struct {
	begun    time.Duration // when the newest was begun
	underWay bool          // it has not ended yet
	looking  bool          // it is kept, and the drill is looking at its content
	held     chan struct{} // closed when another may be begun; nil: it may
	slow     *slowdown     // nil: the job has its usual interval
}

// New returns the backups of a site. Open comes next, and Close last.
func New(recorder *record.Recorder, hosts Hosts, job harness.BackupJob) *Backups {
	b := &Backups{Job: job, Store: &Store{}, ended: make(chan struct{}), recorder: recorder, hosts: hosts}
	b.run = b.runOwn
	return b
}

// Run runs a backup job for the nth time. It returns the backups that it has put into the store, or one with a Problem.
type Run func(ctx context.Context, n int) ([]harness.Backup, error)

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

// Add adds the backups of one run.
func (b *Backups) Add(taken ...harness.Backup) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.taken = append(b.taken, taken...)
	b.pace.underWay = false
}

// NewestFirst returns the backups that are kept now. The error is ErrNoBackup where the site
// takes none.
func (b *Backups) NewestFirst() ([]harness.Backup, error) {
	if b.Job.Every == 0 {
		return nil, fmt.Errorf("%w: this scenario takes no backups", harness.ErrNoBackup)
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
		taken, err := b.run(ctx, n)
		if b.ByUser() && n >= BeforeStrike && b.Job.Age > 0 {
			b.hold() // the strike would have to wait for another run
		}
		b.Add(taken...)
		switch {
		case ctx.Err() != nil:
			return
		case errors.Is(err, ErrJobFailed):
			b.fail(err)
			return
		case err != nil:
			b.recorder.Broke("", err)
		}
		if slices.ContainsFunc(taken, harness.Backup.Kept) {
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
		b.awaitSlowdown(ctx)
	}
}
