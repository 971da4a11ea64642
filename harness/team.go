package harness

import (
	"context"
)

// ByTeam is an Action on the operator's machine: people recover the cluster, each in their own shell, and say when they are
// done.
type ByTeam struct{}

func (ByTeam) String() string { return "firedrill shell" }

// Do waits until the team is done. The step fails if the facilitator ends the game day first, and counts as a refusal if the
// team decides to leave the cluster unchanged.
func (ByTeam) Do(ctx context.Context, site Site, _ Host, _ string) (Output, error) {
	return site.AwaitTeam(ctx)
}
