package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Hosts are the hosts that the job takes snapshots on.
type Hosts interface {
	Present() []harness.Host
	Render(text, on string) (string, error)
	Etcdutl() string
}

// Backups runs the cluster's backup job, and tracks the stored backups. While clients write, the job periodically takes a
// snapshot on one host and copies it to the store. Like a real job, it keeps running during the disaster, until it is stopped
// before the recovery. It only backs up a cluster that serves requests, because a snapshot of a member without quorum shows
// that member's state rather than the cluster's.
type Backups struct {
	Job   harness.BackupJob // if Job.Every is 0, no backups are taken
	Store *Store
	// AnyAge makes Job.Age the minimum age of the newest backup at the time of the fault, instead of its exact age.
	AnyAge bool
	// Before is how many runs of the user's job precede the fault.
	Before int
	// Once makes the job take a single backup, which the fault follows without a wait.
	Once      bool
	Placement *Placement    // nil unless the hosts are system containers
	ended     chan struct{} // closed when the job has ended

	recorder  *record.Recorder
	hosts     Hosts
	run       Run
	userLimit time.Duration      // timeout for one run of the user's job; 0: firedrill's job is used
	cancel    context.CancelFunc // nil: the job was not started
	bundle    string             // SHA-256 of the bundle of certificates; "": none is kept

	mu        sync.Mutex
	taken     []harness.Backup
	pace      pace
	failure   error // the error that ended the user's job
	inventory inventory
}

// pace tracks the newest backup, and controls when the job may start the next one.
type pace struct {
	begun    time.Duration // when the newest backup started
	underWay bool          // that backup is still in progress
	looking  bool          // that backup is stored, and the drill is inspecting it
	held     chan struct{} // closed when the paused job may resume; nil: not paused
	slow     *slowdown     // nil: the job has its usual interval
}

// New returns the Backups for a job. Call Open before using it, and Close afterwards.
func New(recorder *record.Recorder, hosts Hosts, job harness.BackupJob) *Backups {
	b := &Backups{Job: job, Before: BeforeStrike, Store: &Store{}, ended: make(chan struct{}), recorder: recorder, hosts: hosts}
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

// NewestFirst returns the currently stored backups, newest first. It returns ErrNoBackup if the scenario takes no backups.
func (b *Backups) NewestFirst() ([]harness.Backup, error) {
	if b.Job.Every == 0 {
		return nil, fmt.Errorf("%w: this scenario takes no backups", harness.ErrNoBackup)
	}
	now := b.recorder.Now()
	kept := slices.DeleteFunc(b.List(), func(one harness.Backup) bool { return !one.KeptAt(now) })
	slices.Reverse(kept)
	return kept, nil
}

// work takes backups until ctx ends, the user's job fails, or the job has taken its last backup.
func (b *Backups) work(ctx context.Context) {
	tick := time.NewTicker(b.Job.Every)
	defer tick.Stop()
	for n, kept := 1, 0; b.begin(ctx); n++ {
		taken, err := b.run(ctx, n)
		if b.ByUser() && n >= b.Before && b.Job.Age > 0 {
			b.hold() // otherwise the fault would have to wait for another run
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
		if (b.Once && kept > 0) || (b.Job.Dies > 0 && kept == b.Job.Dies) {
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
