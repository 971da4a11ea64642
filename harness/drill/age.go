package drill

// isAged reports whether the cluster starts with the simulated history of a long-running one. That is the case for runbooks and
// teams, unless the fault occurs during cluster creation. Built-in procedures get a new cluster, and a chaos schedule has its
// own setting.
func (p *plan) isAged() bool {
	if s := p.scenario.Schedule; s != nil {
		return s.Aged
	}
	return p.kind.manual && !p.scenario.AtBirth
}
