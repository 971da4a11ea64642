package backups

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// BeforeStrike is how many backups usually exist before the fault, if the scenario takes any: the newest one, and an older one
// that an operator could pick by mistake.
const BeforeStrike = 2

// AwaitFirst waits for the backups that must exist before the fault.
func (b *Backups) AwaitFirst(ctx context.Context) error {
	if b.Job.Every == 0 {
		return nil
	}
	want := b.Before
	if b.AnyAge && !b.ByUser() && b.recorder.Evidence().Complication == nil { // these backups are slow, and no complication will damage the first
		want = 1
	}
	if b.Once {
		want = 1
	}
	if b.Job.Dies > 0 {
		want = min(want, b.Job.Dies)
	}
	return b.awaitKept(ctx, want, 0)
}

// AwaitAnother waits until a backup that starts after this call has been stored.
func (b *Backups) AwaitAnother(ctx context.Context) error {
	if b.Job.Every == 0 {
		return errors.New("wait for a backup: this scenario takes no backups")
	}
	b.Release()
	if err := b.awaitKept(ctx, 1, b.recorder.Now()); err != nil || !b.ByUser() {
		return err
	}
	b.hold()
	return b.awaitInspected(ctx)
}

// awaitKept waits until want runs of the job have stored a backup. It ignores runs that started before since.
func (b *Backups) awaitKept(ctx context.Context, want int, since time.Duration) error {
	return wait.UntilOr(ctx, wait.Often, "the job has taken "+words.Count(want, "backup"), func(context.Context) (bool, string, error) {
		kept, last := 0, "no backup was started"
		begun := slices.DeleteFunc(b.List(), func(one harness.Backup) bool { return one.Begun < since })
		for _, one := range slices.CompactFunc(begun, harness.Backup.SameRun) {
			if one.Kept() {
				kept++
			}
			last = one.Name + " " + one.Problem
		}
		return kept >= want, fmt.Sprintf("%d, the last: %s", kept, last), b.failed()
	})
}

// AwaitMoment waits until the newest backup has the age Job.Age, or a random age if that is 0. The job then stays paused until
// Release is called, because injecting a fault takes a while on a busy machine. late returns how long this machine has stalled
// since a given time.
func (b *Backups) AwaitMoment(ctx context.Context, rnd *rand.Rand, late func(since time.Duration) time.Duration) error {
	if b.Once {
		return nil
	}
	if b.Job.Dies > 0 {
		return b.awaitStaleBackup(ctx, late)
	}
	age := b.Job.Age
	if age == 0 {
		age = time.Duration(rnd.Int64N(int64(b.Job.Every)))
	}
	begun, err := b.holdAt(ctx, age)
	if err == nil {
		err = wait.For(ctx, begun+age-b.recorder.Now())
	}
	if err != nil {
		return err
	}
	return b.awaitInspected(ctx)
}

// awaitInspected waits until the drill knows the content of the newest backup.
func (b *Backups) awaitInspected(ctx context.Context) error {
	return wait.Until(ctx, wait.Often, "the drill has inspected the newest backup", func(context.Context) (bool, string) {
		b.mu.Lock()
		defer b.mu.Unlock()
		// If the time of the fault is random, firedrill's own backup is allowed to be in progress.
		return !b.pace.looking && ((b.Job.Age == 0 && !b.ByUser()) || !b.pace.underWay), "still in progress"
	})
}

// awaitStaleBackup waits until the job has stopped, and its newest backup is older than the backup policy could explain even on a
// busy machine. That age is the sum of harness.DeadFor intervals, twice the duration of the slowest backup, and this machine's
// stalls.
func (b *Backups) awaitStaleBackup(ctx context.Context, late func(since time.Duration) time.Duration) error {
	select {
	case <-ctx.Done():
		return fmt.Errorf("wait for the backup job to stop after %d backups: %w", b.Job.Dies, ctx.Err())
	case <-b.ended:
	}
	begun := b.newest()
	var longest time.Duration
	for _, one := range b.List() {
		longest = max(longest, one.Took+one.Status)
	}
	for {
		left := begun + harness.DeadFor*b.Job.Every + 2*longest + late(begun) - b.recorder.Now()
		if left <= 0 {
			return nil
		}
		if err := wait.For(ctx, left); err != nil {
			return err
		}
	}
}

// holdAt waits for a backup that is no older than age, and pauses the job so that this backup stays the newest. It returns the
// backup's start time.
func (b *Backups) holdAt(ctx context.Context, age time.Duration) (begun time.Duration, err error) {
	b.hold()
	passed := b.newest()
	if b.recorder.Now()-passed <= age || b.AnyAge {
		return passed, nil
	}
	b.Release()
	err = wait.Until(ctx, wait.Often, "another backup starts", func(context.Context) (bool, string) {
		begun = b.newest()
		return begun != passed, fmt.Sprintf("the last backup started at %.3fs", passed.Seconds())
	})
	if err == nil {
		b.hold()
		begun = b.newest()
	}
	return begun, err
}

// begin waits while the job is paused, and then notes the start of a backup. It returns false if ctx ended.
func (b *Backups) begin(ctx context.Context) bool {
	for {
		b.mu.Lock()
		held := b.pace.held
		if held == nil {
			b.pace.begun = b.recorder.Now()
			b.pace.underWay = true
			b.mu.Unlock()
			return ctx.Err() == nil
		}
		b.mu.Unlock()
		select {
		case <-ctx.Done():
			return false
		case <-held:
		}
	}
}

// hold pauses the job: no further backup starts until Release is called.
func (b *Backups) hold() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pace.held == nil {
		b.pace.held = make(chan struct{})
	}
}

// Release resumes a paused job.
func (b *Backups) Release() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pace.held != nil {
		close(b.pace.held)
		b.pace.held = nil
	}
}

// newest returns when the newest backup was begun.
func (b *Backups) newest() (begun time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.pace.begun
}

// UntilStrike returns the time limit for taking all backups before the fault. It allows for reading the preloaded data twice
// per backup, unless each, the usual limit for one backup, is 0.
func (b *Backups) UntilStrike(each time.Duration) time.Duration {
	count := BeforeStrike + 1
	if b.Job.Dies > 0 {
		count = b.Job.Dies + harness.DeadFor + 1
	}
	return time.Duration(count) * (b.Job.Every + b.userLimit + 2*b.recorder.Slack(each))
}
