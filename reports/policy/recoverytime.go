package policy

import (
	"cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
)

// RecoveryTime returns the drill's reports.Report.RecoveryTime, or 0 if it has none.
func (r Run) RecoveryTime() int64 {
	if r.RecoveryMS == nil {
		return 0
	}
	return *r.RecoveryMS
}

// Downtime returns what the run has measured for a verdict on an RTO. If the outage did not end, or the cluster did not recover,
// that is a lower bound.
func (r Run) Downtime() outage.Downtime {
	d := outage.Downtime{
		Total:        duration(cmp.Or(r.Unrecovered, r.Phases[Outage], r.Recovered)),
		Overhead:     duration(r.Own),
		IsIncomplete: r.Recovered == 0 || r.Phases[Outage] == 0 || (r.RecoveryMS != nil && *r.RecoveryMS == 0),
		IsUnreliable: r.Verdict == harness.Inconclusive,
	}
	if r.Delay != nil {
		d.Delay = duration(*r.Delay)
	} else if len(r.Unfit) > 0 {
		d.IsUnreliable = true
	}
	for _, app := range r.Applications {
		d.Applications = append(d.Applications, downtimeOf(app, d.IsUnreliable))
	}
	return d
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
