package policy

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// leftOut reports whether a run was made and its figures are not counted, because the
// machine was too busy or the drill was inconclusive. Such a run proves nothing good, but a
// target that it missed, or was not seen to keep, is not held.
func (r Run) leftOut() bool { return r.made() && !r.Counts() }

// causes says why runs are left out: one cause of all, or how many have each.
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

// recoveries is what runs show of recovering.
type recoveries struct {
	longest int64 // that a run took, or had no service when watching ended
	open    bool  // the latter
	unseen  int   // runs that were not seen to recover
	without int64 // for how long at least one of these had no service; 0: it is not known
}

func recoveriesOf(runs []Run) recoveries {
	var s recoveries
	for _, run := range runs {
		if run.Recovered == 0 {
			s.unseen++
			s.without = max(s.without, run.Unrecovered)
		}
		s.longest = max(s.longest, run.Recovered)
	}
	if s.without > 0 && s.without >= s.longest {
		s.longest = s.without
		s.open = true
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
