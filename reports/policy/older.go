package policy

// upgrade computes again the parts of a stored sweep that older versions lack, or computed differently. They stored no recovery
// times, every fitted line however badly it fitted, and alternatives without some figures. They also compared
// only the time until the first write with the RTO. That target is replaced if its verdict was wrong, and the others stay.
func (r *Result) upgrade() {
	for i, s := range r.Summaries {
		r.Summaries[i].RecoveryTime = recoveryTimes(ofPoint(r.Runs, s.Point))
	}
	r.fit()
	r.Lines = r.lines()
	r.Alternatives = r.alternatives()
	for i, t := range r.Targets {
		if t.Target != TargetRTO {
			continue
		}
		if now := r.judgeRTO(t.Wanted); now.Verdict != t.Verdict {
			r.Targets[i] = now
		}
	}
}
