package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// BumpCoversInterval holds when the revision bump of a restore exceeds the revisions that clients use between two backups, at
// the scenario's write rate. A drill's backup is seconds old, so RevisionsUnique accepts a far smaller bump. A restore without a
// bump is left to RevisionsUnique.
type BumpCoversInterval struct {
	none
	// Rate is the number of writes per second to assume. The default is the rate of the drill's traffic.
	Rate int `json:",omitempty"`
}

// Name returns "bump-covers-interval".
func (BumpCoversInterval) Name() string { return "bump-covers-interval" }

// Claim returns the statement that is true if the check passes.
func (BumpCoversInterval) Claim() string {
	return "a revision bump, if there is one, exceeds the writes between two backups"
}

// minBump is the smallest jump of the revision that counts as a bump. Other clients may write a little before the drill's do.
const minBump = 100

// Judge compares the restored backup's revision with the first that the recovered cluster acknowledged.
func (c BumpCoversInterval) Judge(ev *harness.Evidence) harness.Result {
	if _, ended := ev.At(harness.ProcedureEnded); !ended {
		return notSeen("the end of the procedure was not recorded")
	}
	if ev.Occurrence == harness.SecondTime {
		// A bump that follows the clock is small now, because the first recovery was only seconds ago.
		return held("the bump is evaluated in the first of the two drills")
	}
	h, err := readHistories(ev)
	switch {
	case err != nil:
		return notSeen("the operation log cannot be read: %v", err)
	case !h.replaced:
		return held("no backup was restored")
	case h.firstNew == math.MaxInt64:
		return notSeen("the recovered cluster acknowledged no write")
	}
	return h.judgeBothWays(func(h *histories) harness.Result { return judgeRestoredBump(ev, h, cmp.Or(c.Rate, ev.Rate)) })
}

// judgeRestoredBump finds the backup that was restored, and evaluates its bump.
func judgeRestoredBump(ev *harness.Evidence, h *histories, rate int) harness.Result {
	c, err := findCut(ev, h, interval{0, math.MaxInt64})
	switch {
	case err != nil:
		return notSeen("the recovered data cannot be read: %v", err)
	case len(c.wrong) > 0 || len(c.revisions) == 0:
		return notSeen("the data matches no recovery point")
	}
	for _, b := range slices.Backward(ev.Backups) {
		may, certain := ev.CameFrom(b)
		if !may || !b.Kept() || !c.revisions.has(b.Revision) {
			continue
		}
		result := judgeBump(ev, b.Revision, h.firstNew, rate)
		if result.Verdict == harness.Violated && !certain {
			return notSeen("it is unknown whether %s or a member's own data was restored; %s", b.Name, result.Detail)
		}
		return result
	}
	return held("the data does not come from a backup")
}

// judgeBump evaluates the jump from the revision of the restored backup to the first new one.
func judgeBump(ev *harness.Evidence, restored, firstNew int64, rate int) harness.Result {
	bump := firstNew - 1 - restored
	// etcdutl bumps only together with --mark-compacted (SnapshotRestoreCommandFunc), so revisions that etcd replays are writes.
	wereWritten := ev.Replay != nil && ev.Replay.From < restored+minBump
	switch {
	case bump < minBump || wereWritten:
		return held("the revision was not bumped, which is the subject of %s", RevisionsUnique{}.Name())
	case rate == 0:
		return notSeen("the drill's write rate was not recorded")
	}

	every, source := backupInterval(ev)
	needed := int64(rate) * int64(every/time.Second)
	text := fmt.Sprintf("at %d writes per second, %s (%s) can use %s revisions",
		rate, source, strings.Replace(words.Roughly(every), ".0 ", " ", 1), words.Number(needed))
	if bump < needed {
		return violated(nil, "the revision was bumped by only %s; %s", words.Number(bump), text)
	}
	return held("the revision was bumped by %s; %s", words.Number(bump), text)
}

// backupInterval returns the longest time between two backups in production, and what that is based on. Without a schedule it is
// short, so that a guess reports only a bump that is too small for almost any job. A plan has no effect, because the command that
// repeats a drill does not read it.
func backupInterval(ev *harness.Evidence) (every time.Duration, source string) {
	if ev.BackupJob != nil && ev.BackupJob.Schedule != nil {
		return ev.BackupJob.Schedule.Interval, "the backup job's interval"
	}
	return time.Hour, "an assumed backup interval"
}
