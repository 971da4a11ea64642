package cli

import (
	"strings"
	"testing"
)

func TestGameDayFallsBackOnTheStarterRunbook(t *testing.T) {
	p := newPlanApp(t)
	for disaster, command := range map[string]string{
		"member-corrupt":                   "starter-replace-member.sh m3",
		"quorum-lost":                      "starter-rebuild.sh m1",
		"quorum-lost --victim m1,m3":       "starter-rebuild.sh m2",
		"quorum-lost --replacement none":   "starter-rebuild.sh m1",
		"member-lost --replacement booted": "starter-replace-member.sh m3",
		"member-lost --replacement new":    "starter-replace-member.sh m3",
		"quota-exceeded":                   "starter-free-quota.sh",
		"data-lost":                        "starter-restore.sh",
	} {
		p.call("gameday --cluster systemd "+disaster, exitHeld, "recovered by the runbook "+strings.Fields(command)[0])
		game := p.jobs[0].Options.GameDay
		expectTexts(t, game.Book[0], command)
		p.same("the runbook of the comparison", p.jobs[1].Options.RunbookName, strings.Fields(command)[0])
		p.same("the runbooks on the team's workstation", len(game.Runbooks), "0")
		p.same("the replacement of the comparison", p.jobs[1].Options.Replacement, string(p.jobs[0].Options.Replacement))
	}

	for _, unsupported := range []string{"member-lost --replacement none", "member-lost --replacement empty", "quorum-lost --replacement new"} {
		p.call("gameday --cluster systemd "+unsupported, exitHeld)
		p.same("the number of drills of "+unsupported, len(p.jobs), "1")
	}
}
