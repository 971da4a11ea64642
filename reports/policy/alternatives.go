package policy

import (
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

const day = Duration(24 * time.Hour)

// alternatives computes the results of this policy, and of policies with half and twice as many snapshots. It uses the longest
// backup at the largest measured size, and returns nothing if no backup was measured.
func (r Result) alternatives() []Alternative {
	var largest Size
	for _, run := range lists.Filter(r.Runs, Run.measured) {
		largest = max(largest, run.Size)
	}
	var bytes, backup, late int64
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
	if largest == 0 {
		return []Alternative{}
	}

	_, longest := r.intervals()
	interval := Duration(time.Duration(longest) * time.Millisecond)
	return []Alternative{
		r.alternative(AsItIs, interval, bytes, backup, late),
		r.alternative(Cheaper, 2*interval, bytes, backup, late),
		r.alternative(Safer, interval/2, bytes, backup, late),
	}
}

// measured reports whether a run shows how large a backup is and how long it takes.
func (r Run) measured() bool { return r.Counts() && r.DatabaseBytes > 0 && r.LongestBackup() > 0 }

// The names of alternatives.
const (
	AsItIs  = "as it is"
	Cheaper = "cheaper"
	Safer   = "safer"
)

func (r Result) alternative(name string, interval Duration, bytes, backup, late int64) Alternative {
	possible := backup < milliseconds(interval)
	loss := lossOf(milliseconds(interval), backup)
	every := loss - backup
	a := Alternative{
		Name: name, Interval: interval, Count: r.Policy.Retention.keeps(interval),
		LossMS: loss, SnapshotsPerDay: float64(milliseconds(day)) / float64(every),
	}
	a.Bytes = int64(a.Count) * bytes
	if rpo := r.Policy.Targets.RPO; rpo > 0 {
		a.MeetsRPO = new(possible && a.LossMS <= milliseconds(rpo))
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
