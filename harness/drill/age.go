package drill

// isAged reports whether the cluster begins with the history of a long-running one. Published procedures keep a new cluster,
// and so does a disaster that strikes while the cluster is created. A schedule chooses for itself.
func (p *plan) isAged() bool {
	if s := p.scenario.Schedule; s != nil {
		return s.Aged
	}
	return p.kind.manual && !p.scenario.AtBirth
}
