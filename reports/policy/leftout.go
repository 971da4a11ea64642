package policy

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// leftOut reports whether a completed run is excluded from the statistics, because the machine was overloaded or the drill was
// inconclusive. Such a run cannot make a target pass. It does prevent a pass if it missed the target or was not confirmed to
// meet it.
func (r Run) leftOut() bool { return r.made() && !r.Counts() }

// causes explains why runs were excluded, with counts if the reasons differ.
func causes(out []Run) string {
	const busy, inconclusive = "because the machine was too busy", "because the drill was inconclusive"
	n := lists.Count(out, func(run Run) bool { return len(run.Unfit) > 0 })
	switch n {
	case len(out):
		return busy
	case 0:
		return inconclusive
	}
	return fmt.Sprintf("%d %s, %d %s", n, busy, len(out)-n, inconclusive)
}

// recoveries summarizes the recovery times of a set of runs.
type recoveries struct {
	longest int64 // the longest outage, excluding harness overhead
	open    bool  // longest is from a run that had not recovered
	unseen  int   // runs that were not seen to recover
}

func recoveriesOf(runs []Run) recoveries {
	var s recoveries
	for _, run := range runs {
		d := run.Downtime()
		if d.IsIncomplete {
			s.unseen++
		}
		if took := d.Counted().Milliseconds(); took > s.longest {
			s.longest = took
			s.open = d.IsIncomplete
		}
	}
	return s
}

// aside describes the runs that are left out.
func (s recoveries) aside(out []Run) string {
	text := fmt.Sprintf("%s excluded, %s", words.Count(len(out), "run"), causes(out))
	if s.unseen > 0 {
		text += fmt.Sprintf(", %d with no observed recovery", s.unseen)
	}
	switch {
	case s.open:
		text += ", the slowest took more than " + plain(s.longest)
	case s.longest > 0:
		text += ", the slowest took " + plain(s.longest)
	}
	return text
}
