package drill

import (
	"context"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/reports"
)

// GameDay is what a drill needs whose procedure is people (harness.ByTeam).
type GameDay struct {
	Surprise bool // the team does not know the scenario
	// The strike comes at a moment between these after the game day was opened. The
	// seed says which. Both 0: the constants of these names.
	QuietLeast, QuietMost time.Duration
	// Book names the steps of the documented procedure, for the facilitator.
	Book []string
	// Runbooks are copied to the workstation of real hosts. They should not depend on the scenario of a surprise.
	Runbooks []TeamRunbook
	// Invited names the players who join from other machines. If there are any, the game day waits in a lobby until the
	// facilitator starts it, and the facilitator's commands are refused on real hosts and on their workstation.
	Invited []string
	// Open is called once the team may come: it tells people how, and has the pages
	// served. It returns soon, and ctx is for that alone. An error ends the drill. The
	// game day outlives the drill.
	Open func(ctx context.Context, e gameday.Exercise, socket string) error
	// Paper writes the after-action report into the run directory, before the pages tell
	// the verdict, and returns where it lies; "" if it could not be written. nil: none is.
	Paper func(reports.Report) string
}

// TeamRunbook is a runbook that the team of a game day can read and run.
type TeamRunbook struct {
	Path    string
	Options RunbookOptions // with which a drill would run it; they decide which files belong to it
}

// TeamWithin is the time that a team gets, unless Options.Within is set.
const TeamWithin = 30 * time.Minute

// How long nothing happens after a game day was opened, unless the user says another.
const (
	QuietLeast = 20 * time.Second
	QuietMost  = 3 * time.Minute
)

// quiet bounds how long nothing happens.
func (g *GameDay) quiet() (shortest, longest time.Duration) {
	if g.QuietLeast == 0 && g.QuietMost == 0 {
		return QuietLeast, QuietMost
	}
	return g.QuietLeast, g.QuietMost
}

// unsuited returns why no game day can be held like this, "" if one can.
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
	case len(g.Invited) > 0 && s.Given.Room > 0:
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
