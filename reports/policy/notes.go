package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Notes say what a reader of the measurements must know: what was not tested, what was not counted,
// and with which flags members were started. The limits of the result come first, because a summary shows only a few notes.
func (r Result) Notes() []string {
	var notes []string
	if note := r.unexercised(); note != "" {
		notes = append(notes, note)
	}
	if note := r.largeDrills(); note != "" {
		notes = append(notes, note)
	}
	for _, u := range r.Untried {
		notes = append(notes, u.String())
	}
	for _, s := range r.Summaries {
		if out := lists.Filter(ofPoint(r.Runs, s.Point), Run.leftOut); len(out) > 0 {
			notes = append(notes, s.Title()+": "+recoveriesOf(out).aside(out))
		}
	}
	if note := r.toleratedDelay(); note != "" {
		notes = append(notes, note)
	}
	if note := r.preparation(); note != "" {
		notes = append(notes, note)
	}
	return append(notes, r.quotas()...)
}

// toleratedDelay says how much time the drill's environment may have added to the runs that count; "" if none.
func (r Result) toleratedDelay() string {
	var longest int64
	for _, run := range lists.Filter(r.Runs, Run.Counts) {
		longest = max(longest, run.Downtime().Delay.Milliseconds())
	}
	if longest == 0 {
		return ""
	}
	return fmt.Sprintf("other load or the recording of commands may have added up to %s to a counted run", plain(longest))
}

// quotas names the flags that members needed for the size of their database.
func (r Result) quotas() (notes []string) {
	for _, run := range r.Runs {
		for _, flag := range run.EtcdArgs {
			if !strings.HasPrefix(flag, "quota-backend-bytes=") || slices.ContainsFunc(r.EtcdArgs, func(own string) bool { return strings.TrimLeft(own, "-") == flag }) {
				continue
			}
			note := fmt.Sprintf("members with a database of %s were started with --%s: it nearly fills or exceeds etcd's default quota of 2 GiB, and your members need that flag too", run.Size, flag)
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

// unexercised returns a note if the policy has a retention rule that no drill tested, or "".
func (r Result) unexercised() string {
	if r.Policy.Retention == (Retention{}) || len(r.Runs) == 0 || slices.ContainsFunc(r.Runs, func(run Run) bool { return run.Removed > 0 }) {
		return ""
	}
	return "the retention was not tested: no drill removed a backup"
}
