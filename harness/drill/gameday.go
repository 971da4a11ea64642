package drill

import (
	"context"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/reports"
)

// GameDay configures a drill in which a team performs the recovery (harness.ByTeam). Only `firedrill gameday` can run one.
type GameDay struct {
	Surprise bool // the team does not know the scenario
	// QuietLeast and QuietMost bound the time between the opening of the game day and the fault. The seed determines the
	// exact time. If both are zero, the constants with the same names apply.
	QuietLeast, QuietMost time.Duration
	// Book names the steps of the documented procedure, for the facilitator. If its first step is the Path of one of Runbooks,
	// the first such runbook is the reference recovery: the facilitator sees its command instead, and the hints lead to it.
	Book []string
	// Runbooks are copied to the workstation of system containers. With Surprise, they should not reveal the scenario.
	// A README.md next to a runbook is the team's outage page. If firedrill generated it, it is copied in spite of Options.NotCopied.
	Runbooks []TeamRunbook
	// Invited names the players who join from other machines. If there are any, the game day waits in a lobby until the
	// facilitator starts it, and the facilitator's commands are refused on the hosts and on the workstation.
	Invited []string
	// Paper writes the after-action report into the run directory, before the dashboard shows the verdict. It returns the
	// report's path, or "" if writing failed. If Paper is nil, no report is written.
	Paper func(reports.Report) string

	// Open is called when the team can join. It tells the players how to connect, and starts serving the dashboard. It must
	// return promptly, and ctx covers only this call. An error ends the drill. The exercise remains valid after the drill.
	// Only the firedrill command can set it, because it has an internal type.
	Open func(ctx context.Context, e gameday.Exercise, socket string) error
}

// TeamRunbook is a runbook that the team of a game day can read and run.
type TeamRunbook struct {
	Path    string
	Options RunbookOptions // determine which files are copied with the runbook
}

// TeamWithin is the time limit for a team's recovery, unless Options.Within is set.
const TeamWithin = 30 * time.Minute

// QuietLeast and QuietMost are the default bounds of the quiet period before the fault.
const (
	QuietLeast = 20 * time.Second
	QuietMost  = 3 * time.Minute
)

// quiet returns the bounds of the quiet period before the fault.
func (g *GameDay) quiet() (shortest, longest time.Duration) {
	if g.QuietLeast == 0 && g.QuietMost == 0 {
		return QuietLeast, QuietMost
	}
	return g.QuietLeast, g.QuietMost
}

// unsuited returns why the scenario cannot run with these game day settings, or "" if it can.
func (g *GameDay) unsuited(s harness.Scenario, team bool) string {
	switch {
	case g == nil && team:
		return "a recovery by a team requires a game day"
	case g == nil:
		return ""
	case !team:
		return "a game day requires a scenario in which a team performs the recovery"
	case s.AtBirth:
		return "the fault occurs during cluster creation, so there is no quiet period before it"
	case len(g.Invited) > 0 && (s.Given.Room > 0 || reducesQuota(s)):
		return "the scenario's small storage quota would fill up while the invited players wait in the lobby"
	case g.Open == nil:
		return "a game day requires GameDay.Open, which invites the team"
	case g.QuietLeast < 0 || g.QuietMost < g.QuietLeast:
		return fmt.Sprintf("the quiet period before the fault has an invalid range: %v to %v", g.QuietLeast, g.QuietMost)
	}
	return ""
}

// shownName returns the scenario's name as the team may see it.
func (g *GameDay) shownName(s harness.Scenario) string {
	if g != nil && g.Surprise {
		return "surprise"
	}
	return s.Name
}
