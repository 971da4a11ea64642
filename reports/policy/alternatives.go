package policy

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

const day = Duration(24 * time.Hour)

// alternatives computes the results of this policy, of half and twice as many snapshots, and of daily snapshots. Each keeps at
// least the same history. It returns nothing if no backup was measured.
func (r Result) alternatives() []Alternative {
	all := []Alternative{}
	if !slices.ContainsFunc(r.RequestedRuns(), Run.measured) {
		return all
	}

	add := func(name string, interval Duration) {
		if !slices.ContainsFunc(all, func(a Alternative) bool { return a.Interval == interval }) {
			all = append(all, r.alternative(name, interval, r.sameHistory(interval)))
		}
	}
	add(AsItIs, r.realInterval())
	add(Cheaper, 2*r.realInterval())
	add(Safer, r.realInterval()/2)
	add("daily", day)
	return all
}

// realInterval returns the longest time between two backups in production.
func (r Result) realInterval() Duration {
	_, longest := r.intervals()
	return Duration(duration(longest))
}

// sameHistory returns the smallest retention at another interval that reaches back as far as the policy's.
func (r Result) sameHistory(interval Duration) Retention {
	count := r.Policy.Retention.keeps(r.realInterval())
	if count == 0 {
		return Retention{}
	}
	history := float64(count-1) * float64(r.realInterval())
	return Retention{Count: int(math.Ceil(history/float64(interval))) + 1}
}

// largestBackup returns the size and the longest duration of a backup of the largest measured database. late is the longest
// duration in its excluded runs.
func (r Result) largestBackup() (bytes, backup, late int64) {
	var largest Size
	for _, run := range lists.Filter(r.Runs, Run.measured) {
		largest = max(largest, run.Size)
	}
	for _, run := range r.Runs {
		switch {
		case run.Size != largest:
		case run.measured():
			bytes = max(bytes, run.DatabaseBytes)
			backup = max(backup, run.LongestBackup())
		case run.leftOut():
			late = max(late, run.LongestBackup())
		}
	}
	return bytes, backup, late
}

// measured reports whether a run shows how large a backup is and how long it takes.
func (r Run) measured() bool { return r.Counts() && r.DatabaseBytes > 0 && r.LongestBackup() > 0 }

// The names of alternatives.
const (
	AsItIs  = "as it is"
	Cheaper = "cheaper"
	Safer   = "safer"
)

func (r Result) alternative(name string, interval Duration, retention Retention) Alternative {
	bytes, backup, late := r.largestBackup()
	possible := backup < milliseconds(interval)
	loss := lossOf(milliseconds(interval), backup)
	every := loss - backup
	a := Alternative{
		Name: name, Interval: interval, Count: retention.keeps(interval),
		LossMS: loss, LossAfterFailureMS: loss + every, SnapshotsPerDay: float64(milliseconds(day)) / float64(every),
	}
	a.Bytes = int64(a.Count) * bytes
	a.BytesPerDay = int64(a.SnapshotsPerDay * float64(bytes))
	a.HistoryMS = int64(max(0, a.Count-1)) * milliseconds(interval)
	if rpo := r.Policy.Targets.RPO; rpo > 0 {
		a.MeetsRPO = new(possible && a.LossMS <= milliseconds(rpo))
		a.RPO = new(r.rpoAt(interval))
		if !possible {
			a.RPO = new(harness.Violated)
		}
	}
	switch {
	case !possible:
		a.Detail = fmt.Sprintf("not possible: a snapshot and its upload alone took %s", plain(backup))
	case a.Count == 0 && r.HasUserJob():
		a.Detail = "your backup job decides how many snapshots are kept"
	case a.Count == 0:
		a.Detail = "all snapshots are kept, so storage grows without limit"
	case a.Count == 1:
		a.Detail = "only the newest snapshot is kept"
	default: // the newest snapshot may have just been taken
		a.Detail = fmt.Sprintf("the retained snapshots cover at least %s", (Duration(a.Count-1) * interval).Words())
	}
	if a.MeetsRPO != nil && *a.MeetsRPO && lossOf(milliseconds(interval), late) > milliseconds(r.Policy.Targets.RPO) {
		a.Detail += fmt.Sprintf("; a backup in an excluded run took %s, which would miss the RPO", plain(late))
	}
	return a
}

// rpoAt returns the verdict on the RPO if backups were taken at this interval.
func (r Result) rpoAt(interval Duration) harness.Verdict {
	bound := r.judgeBound()
	if interval != r.realInterval() {
		r.Policy.Interval = interval
		r.Runs = slices.Clone(r.Runs)
		for i := range r.Runs { // these describe the interval of the drills
			r.Runs[i].Schedule = nil
			r.Runs[i].UserJob = nil
			r.Runs[i].Loss = nil
		}
	}
	return r.judgeRPO(milliseconds(r.Policy.Targets.RPO), bound).Verdict
}

// keeps returns how many snapshots are retained at this interval, or 0 for all. A snapshot exactly at the age limit is
// retained.
func (t Retention) keeps(interval Duration) int {
	keeps := t.Count
	if t.Age > 0 {
		if young := int(t.Age/interval) + 1; keeps == 0 || young < keeps {
			keeps = young
		}
	}
	return keeps
}
