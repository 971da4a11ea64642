package check

import (
	"fmt"
	"math"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// LossWithinPolicy holds when no more was lost than is expected under a snapshot policy. The bound is the sum of:
//
//	the policy's interval
//	+ the longest duration of a backup that was kept before the fault. A backup that
//	  was under way counts for as long as it had taken, up to twice that
//	+ the time to inject the fault, during which writes are acknowledged and lost
//	+ the worst delay of timers on this machine between the newest backup and the fault
//
// Two durations must be within the bound: the time from the first lost acknowledgement to the last, and the age of the newest
// restorable backup at the time of the fault. The age reveals a stopped backup job even if there were few writes. A backup that
// was removed, or skipped as damaged, is not restorable.
//
// The drill inspects each backup after storing it, which is not part of the policy or the bound. If a backup and its inspection
// take longer than the interval, the next backup starts late. The result is inconclusive if the bound is exceeded by no more
// than that delay.
type LossWithinPolicy struct {
	none
	Interval time.Duration // the drill's configured time from the start of one backup to the start of the next
}

// Name returns "loss-within-policy".
func (LossWithinPolicy) Name() string { return "loss-within-policy" }

// Claim returns the statement that is true if the check passes.
func (c LossWithinPolicy) Claim() string {
	return fmt.Sprintf("the lost writes span no more than the backup interval of %v plus the duration of a backup", c.Interval)
}

// Judge compares the loss with the bound.
func (c LossWithinPolicy) Judge(ev *harness.Evidence) harness.Result {
	struck, ok := ev.At(harness.Struck)
	switch _, replaced := ev.At(harness.HistoryReplaced); {
	case c.Interval <= 0:
		return notSeen("the policy has no backup interval to compare the loss with")
	case !ok:
		return notSeen("no fault was injected")
	case !replaced:
		return notSeen("no member was observed starting from a restored backup")
	}

	found := judgeCut(ev, func(*histories) interval { return interval{0, math.MaxInt64} })
	if found.Verdict != harness.Held || found.Loss == nil {
		return notSeen("the loss is unknown: %s", found.Detail)
	}

	job := jobAt(ev, struck)
	switch {
	case job.begun == 0:
		return notSeen("no run of the backup job was observed before the fault")
	case job.newest == nil:
		return notSeen("%d backups were started before the fault, but none of them could be restored", job.begun)
	}
	return c.compareWithBound(ev, struck, job, found.Loss)
}

// jobState is the state of the backup job at the time of the fault.
type jobState struct {
	begun   int // number of backups that were started
	newest  *harness.Backup
	longest time.Duration // the longest duration of a backup
	busiest time.Duration // the longest duration of a backup together with its inspection
}

func jobAt(ev *harness.Evidence, struck time.Duration) jobState {
	var j jobState
	var underWay time.Duration
	for i, b := range ev.Backups {
		if b.Begun > struck {
			continue
		}
		j.begun++
		if b.Begun+b.Took > struck {
			underWay = struck - b.Begun
		} else if b.Kept() {
			j.longest = max(j.longest, b.Took)
			j.busiest = max(j.busiest, b.Busy())
		}
		if why, _ := ev.PassedOver(b.Name); b.KeptAt(struck) && why == "" {
			j.newest = &ev.Backups[i]
		}
	}

	j.longest = max(j.longest, min(underWay, 2*j.longest))
	j.busiest = max(j.busiest, j.longest)
	return j
}

// compareWithBound compares the span of the lost writes and the age of the newest backup with the bound.
func (c LossWithinPolicy) compareWithBound(ev *harness.Evidence, struck time.Duration, j jobState, loss *harness.Loss) harness.Result {
	var strike time.Duration
	if at, ok := ev.At(harness.TookEffect); ok {
		strike = at - struck
	}
	late := delay.Between(ev.Machine, j.newest.Begun, struck).WorstTimer // affects the timers for the next backup and for the fault
	loss.Bound = c.Interval + j.longest + strike + late

	age := struck - j.newest.Begun
	text := fmt.Sprintf("%d of %d acknowledged writes are lost, spanning %.2f s, and the newest backup started %.2f s before the fault; "+
		"at most %.2f s is expected (backup interval %v, backup duration %.2f s, fault injection %.2f s, timer delays %.2f s)",
		loss.LostWrites, loss.AckedWrites, loss.LostSpan.Seconds(), age.Seconds(),
		loss.Bound.Seconds(), c.Interval, j.longest.Seconds(), strike.Seconds(), late.Seconds())

	var wrong []string
	slow := max(j.busiest-c.Interval, 0)
	if over := loss.LostSpan - loss.Bound; over > slow {
		wrong = append(wrong, fmt.Sprintf("the lost writes span %.2f s, which is %.2f s too long", loss.LostSpan.Seconds(), over.Seconds()))
	}
	if over := age - loss.Bound; over > slow {
		wrong = append(wrong, fmt.Sprintf("%s, the newest restorable backup of %d attempted, started at %.2f s; at the time of the fault (%.2f s), "+
			"it was %.2f s older than allowed",
			j.newest.Name, j.begun, j.newest.Begun.Seconds(), struck.Seconds(), over.Seconds()))
	}

	result := held("%s", text)
	switch {
	case len(wrong) > 0:
		result = violated(wrong, "%s", text)
	case max(loss.LostSpan, age) > loss.Bound:
		what := "backups took longer"
		if j.busiest > j.longest {
			what = fmt.Sprintf("backups and their verification took %.2f s, longer", j.busiest.Seconds())
		}
		result = notSeen("%s than the backup interval, so the job fell behind schedule: %s", what, text)
	}
	result.Loss = loss
	return result
}
