package check

import (
	"fmt"
	"math"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RevisionsUnique holds when no revision number was used twice. Two changes with the same revision mislead every client that
// resumes by revision. If nothing was written after the restored backup, no revision could have been reused, so the result is
// Inconclusive, unless the restore bumped the revision far ahead.
type RevisionsUnique struct{ none }

// Name returns "revisions-unique".
func (RevisionsUnique) Name() string { return "revisions-unique" }

// Claim returns the statement that is true if the check passes.
func (RevisionsUnique) Claim() string { return "no revision number was used twice" }

// Judge marks every acknowledged revision in a paged bitmap, which needs one bit for each revision, and no memory for the
// revisions that a bump skips.
func (RevisionsUnique) Judge(ev *harness.Evidence) harness.Result {
	var seen bitmap
	twice := map[int64][]string{}
	count, again := 0, 0
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		if !isAckedChange(&o) {
			continue
		}
		count++
		isNew := seen.set(o.Revision)
		if !isNew {
			again++
			if len(twice) < maxListed {
				twice[o.Revision] = nil
			}
		}
	}

	if count < minSamples {
		return notSeen("only %d writes were acknowledged", count)
	}
	if again == 0 {
		if why := whyNoneCouldRepeat(ev); why != "" {
			return notSeen("%s", why)
		}
		return held("%d changes, each with a unique revision", count)
	}

	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		if _, ok := twice[o.Revision]; ok && isAckedChange(&o) {
			twice[o.Revision] = append(twice[o.Revision], o.String())
		}
	}

	var offending []string
	for revision, ops := range twice {
		offending = append(offending, fmt.Sprintf("revision %d: %q", revision, ops))
	}
	slices.Sort(offending)
	return violated(offending, "%d revision numbers were used twice", again)
}

// whyNoneCouldRepeat returns why no revision could have been used twice, or "" if one could.
func whyNoneCouldRepeat(ev *harness.Evidence) string {
	h, err := readHistories(ev)
	if err != nil {
		return fmt.Sprintf("the operation log cannot be read: %v", err)
	}
	if !h.replaced || usedNoBackup(ev) {
		return ""
	}

	for _, b := range ev.Backups {
		switch {
		case !b.Kept() || b.Revision < h.greatest:
			continue // a restore of this backup would have lost writes
		case b.InDisaster && !mayHaveRestored(ev):
			continue // the data came from a member, which had the same
		case h.firstNew != math.MaxInt64 && h.firstNew-b.Revision > h.acked:
			continue // a bump has skipped more revisions than could have been lost
		}
		c, err := findCut(ev, h, interval{b.Revision, b.Revision})
		if err != nil {
			return fmt.Sprintf("the recovered data cannot be read: %v", err)
		}
		if len(c.revisions) > 0 && len(c.wrong) == 0 {
			return fmt.Sprintf("no acknowledged write was newer than %s, so no revision number could have been used twice", b.Name)
		}
	}
	return ""
}

// mayHaveRestored reports whether the scenario expects a restore from a backup, and no member was forced to go on with its own
// data instead.
func mayHaveRestored(ev *harness.Evidence) bool {
	_, expected := promisedData(ev).(CutAtSnapshot)
	return expected && !slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool { return s.EtcdStart != nil && s.Forced })
}

// usedNoBackup reports whether the recovery certainly restored none of the job's backups. A procedure must fetch one
// first. A runbook or a team can read it unseen, and evidence of older versions has no list of fetches.
func usedNoBackup(ev *harness.Evidence) bool {
	return ev.Fetches != nil && len(ev.Fetches) == 0 && !isManualRecovery(ev)
}

// bitmap is a set of revisions.
type bitmap struct{ pages map[int64]*[1 << 12]uint64 }

// set adds n, and reports whether it is new.
func (b *bitmap) set(n int64) bool {
	if b.pages == nil {
		b.pages = map[int64]*[1 << 12]uint64{}
	}
	page := b.pages[n>>18]
	if page == nil {
		page = new([1 << 12]uint64)
		b.pages[n>>18] = page
	}
	word := &page[n>>6&(1<<12-1)]
	bit := uint64(1) << (n & 63)
	fresh := *word&bit == 0
	*word |= bit
	return fresh
}
