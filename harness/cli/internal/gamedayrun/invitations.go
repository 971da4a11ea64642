package gamedayrun

import (
	"context"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/drillclient"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sshserver"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
)

// admitPlayers lets the invited players log in, and returns the text with their invitations.
func (g *GameDay) admitPlayers(e gameday.Exercise, socket string) string {
	g.SSH.Start(sshserver.Game{
		Shell: func(ctx context.Context, s *sshserver.Session) int {
			defer g.pages.Attend()() // count the player as present, even with no dashboard open yet
			return drillclient.RemoteShell(ctx, socket, s)
		},
		Wall:   g.pages.WallHandler(),
		IsOver: func() bool { return isOver(e) },
	})

	var text strings.Builder
	text.WriteString("Send each player their invitation:\n\n")
	for _, player := range e.Wall().Invited {
		fmt.Fprintf(&text, "  %s: %s\n\n", player, g.SSH.Invitation(player))
	}
	if g.SSH.IsLocal() {
		text.WriteString("--ssh-listen is a loopback address, so remote players must use this machine as a jump host (ssh -J).\n")
	}
	text.WriteString("When the players have joined, press \"Start the game day\" on the facilitator's page.\n\n")
	return text.String()
}

// isOver reports whether the team's part has ended.
func isOver(e gameday.Exercise) bool {
	phase := e.Wall().Phase
	return phase == gameday.Judging || phase == gameday.Over
}
