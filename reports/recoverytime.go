package reports

import "github.com/etcd-firedrill/firedrill/harness"

// RecoveryTime returns how long clients were without service, in milliseconds, excluding harness overhead and the pauses of a
// game day. Every command shows this figure. It is 0 if service was not interrupted. ok is false if the recovery did not finish,
// or if the outage was not measured.
func (r Report) RecoveryTime() (ms int64, ok bool) {
	if r.OutageUnmeasured != "" || !r.recoveryFinished() {
		return 0, false
	}

	return r.Downtime().Counted().Milliseconds() + r.servedDamagedData(), true
}

// recoveryFinished reports whether the procedure ran to its end, and left a healthy cluster.
func (r Report) recoveryFinished() bool {
	if r.OutageOpen || r.hasStopped() {
		return false
	}
	return r.Verdict == harness.Held || r.Phases.Redundancy > 0
}

func (r Report) hasStopped() bool {
	return r.Procedure.Outcome == "failed" || r.Procedure.Outcome == "refused"
}

// servedDamagedData returns how long a cluster kept acknowledging writes during a recovery that then replaced it, as after keys
// were deleted by mistake. That does not count as service.
func (r Report) servedDamagedData() int64 {
	if _, replaced := r.Moments[string(harness.HistoryReplaced)]; !replaced {
		return 0
	}

	from := r.Moments[string(harness.ProcedureBegan)]
	replaced := from + r.Phases.FirstAck
	var ms int64
	for _, gap := range r.Gaps {
		if from < gap.From && gap.From < replaced {
			ms += gap.From - from - r.paused(from, gap.From)
		}
		from = max(from, gap.To)
	}
	return ms
}

func (r Report) paused(from, to int64) int64 {
	if r.GameDay == nil {
		return 0
	}
	return r.GameDay.Paused(from, to)
}
