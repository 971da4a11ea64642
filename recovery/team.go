package recovery

import "github.com/etcd-firedrill/firedrill/harness"

// Team is a manual recovery without a fixed procedure. Each person's shell reaches the hosts only through `firedrill host`.
type Team struct{}

// Steps returns a single step that hands the recovery to the team.
func (Team) Steps([]string) ([]harness.Step, error) {
	return []harness.Step{{
		Name: "the team recovers",
		Do:   harness.ByTeam{},
		Why:  "the team recovers the cluster manually, in place of the documented steps",
	}}, nil
}
