package reports

import "slices"

// Relaxes reports whether l has an easier limit than before, or another expectation, for a check.
func (l RehearsalLimits) Relaxes(before RehearsalLimits, check string) bool {
	isRaised := func(from, to int64) bool { return from > 0 && (to == 0 || to > from) } // zero means no limit
	switch check {
	case "snapshot-whole":
		return l.SkipHashCheck && !before.SkipHashCheck
	case "within-rto":
		return isRaised(before.MaxRestoreTime, l.MaxRestoreTime)
	case "young-enough":
		return isRaised(before.MaxAge, l.MaxAge)
	case "enough-keys":
		return l.MinKeys < before.MinKeys
	case "revision-reached":
		return l.MinRevision < before.MinRevision
	case "right-cluster":
		return before.Member != "" && l.Member != before.Member
	case "verified-by-program":
		return before.Verify != "" && l.Verify != before.Verify
	case "keys-expected":
		return slices.ContainsFunc(before.KeyChecksums, func(sum string) bool { return !slices.Contains(l.KeyChecksums, sum) })
	}
	return false
}
