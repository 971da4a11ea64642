package policy

import "slices"

// RecoveryTime returns the drill's reports.Report.RecoveryTime, or 0 if it has none.
func (r Run) RecoveryTime() int64 {
	if r.RecoveryMS != nil {
		return *r.RecoveryMS
	}

	// Older versions stored only the parts of the figure.
	healthy := r.held() || r.Phases[Redundancy] > 0
	if r.Recovered == 0 || !healthy || slices.Contains(r.Failed, "procedure-completed") {
		return 0
	}
	return max(0, r.Phases[Outage]-r.Own)
}

// recovered reports whether a run can count towards meeting the RTO. For older runs the first write is enough, so that a stored
// sweep keeps its verdicts.
func (r Run) recovered() bool {
	return r.Recovered > 0 && (r.RecoveryMS == nil || *r.RecoveryMS > 0)
}

// recoveryTimes summarizes the counted runs that have a recovery time.
func recoveryTimes(runs []Run) Spread {
	var times []int64
	for _, run := range runs {
		if ms := run.RecoveryTime(); ms > 0 && run.Counts() {
			times = append(times, ms)
		}
	}
	return SpreadOf(times)
}

// MovedBytes returns the bytes that the recovery moved between machines, or 0 if they are unknown. For a documented procedure,
// these are the copies of the backup.
func (r Run) MovedBytes() int64 {
	bytes := r.NetworkBytes
	for _, h := range r.Hosts {
		if h.Fetch > 0 {
			bytes += r.DatabaseBytes
		}
	}
	return bytes
}
