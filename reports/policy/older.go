package policy

// upgrade computes again the parts of a stored sweep that older versions lack, or computed differently. They stored no recovery
// times, every fitted line however badly it fitted, and alternatives without some figures. The stored verdicts stay.
func (r *Result) upgrade() {
	for i, s := range r.Summaries {
		r.Summaries[i].RecoveryTime = recoveryTimes(ofPoint(r.Runs, s.Point))
	}
	r.fit()
	r.Lines = r.lines()
	r.Alternatives = r.alternatives()
}
