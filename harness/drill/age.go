package drill

// aged reports whether the cluster begins with the history of a long-running one. Published procedures keep a new cluster,
// and so does a disaster that strikes while the cluster is created.
func (p *plan) aged() bool {
	return p.kind.manual && !p.scenario.AtBirth
}
