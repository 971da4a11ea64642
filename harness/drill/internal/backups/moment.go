package backups

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// BeforeStrike is how many backups a site that takes any must have before the strike: a
// newest one, and an older one that a tired operator could take for it.
const BeforeStrike = 2

// AwaitFirst waits until the site has the backups that it must have before the strike.
func (b *Backups) AwaitFirst(ctx context.Context) error {
	if b.Job.Every == 0 {
		return nil
	}
	want := BeforeStrike
	if b.AnyAge && !b.ByUser() && b.recorder.Evidence().Complication == nil { // these backups are slow, and nothing will spoil the first
		want = 1
	}
	if b.Job.Dies > 0 {
		want = min(want, b.Job.Dies)
	}
	return b.awaitKept(ctx, want, 0)
}

// AwaitAnother waits for a backup that is begun from now on.
func (b *Backups) AwaitAnother(ctx context.Context) error {
	if b.Job.Every == 0 {
		return errors.New("wait for a backup: this scenario takes no backups")
	}
	b.Release()
	if err := b.awaitKept(ctx, 1, b.recorder.Now()); err != nil || !b.ByUser() {
		return err
	}
	b.hold()
	return b.awaitLooked(ctx)
}

// awaitKept waits until this many runs that were begun since an offset have kept a backup.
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

// AwaitMoment returns when the newest backup is as old as the scenario or the seed says. No
// other is begun until Release is called, because on a busy machine a strike takes a while.
// late is by how much the machine was late since an offset.
func (b *Backups) AwaitMoment(ctx context.Context, rnd *rand.Rand, late func(since time.Duration) time.Duration) error {
	if b.Job.Dies > 0 {
		return b.awaitLongDead(ctx, late)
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
	return b.awaitLooked(ctx)
}

// awaitLooked waits until the drill knows the content of the newest backup.
func (b *Backups) awaitLooked(ctx context.Context) error {
	return wait.Until(ctx, wait.Often, "the drill has inspected the newest backup", func(context.Context) (bool, string) {
		b.mu.Lock()
		defer b.mu.Unlock()
		// At a moment that the seed chose our own backup may well be under way.
		return !b.pace.looking && ((b.Job.Age == 0 && !b.ByUser()) || !b.pace.underWay), "still in progress"
	})
}

// awaitLongDead waits until the job has died and its newest backup is older than
// harness.DeadFor intervals, twice the time that a backup took, and the time that the machine
// was late meanwhile. So the policy cannot explain its age, not even on a busy machine.
func (b *Backups) awaitLongDead(ctx context.Context, late func(since time.Duration) time.Duration) error {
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

// holdAt waits for a backup that is not older than that, and holds the job so that it stays
// the newest. It returns when that backup was begun.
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

// begin begins a backup as soon as one may be begun. It returns false if ctx ended.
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

// hold lets no further backup be begun until Release is called.
func (b *Backups) hold() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pace.held == nil {
		b.pace.held = make(chan struct{})
	}
}

// Release lets the job go on.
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

// UntilStrike is how long the backups before a strike may take, if a backup takes no longer than that and is
// read twice.
func (b *Backups) UntilStrike(each time.Duration) time.Duration {
	count := BeforeStrike + 1
	if b.Job.Dies > 0 {
		count = b.Job.Dies + harness.DeadFor + 1
	}
	return time.Duration(count) * (b.Job.Every + b.userLimit + 2*b.recorder.Slack(each))
}
