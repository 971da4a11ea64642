package team

import (
	"context"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// longestLobby is how long a lobby waits before the game day starts automatically. The facilitator may have left.
const longestLobby = 30 * time.Minute

// The backup intervals in the lobby, and between the lobby and the fault.
const (
	lobbyBackupDelay = 5 * time.Minute
	quietBackupDelay = 30 * time.Second
)

// withFewBackups slows the backup job down during a wait, if the game day has a lobby.
func (g *GameDay) withFewBackups(ctx context.Context, delay time.Duration, await func(context.Context) error) error {
	if len(g.plan.Invited) > 0 {
		defer g.site.Backups.SlowDown(delay)()
	}
	return await(ctx)
}

// openLobby holds the game day until it is started. It does nothing if nobody is invited.
func (e *state) openLobby(invited []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.invited = invited
	if len(invited) > 0 {
		e.lobbyEnds = e.clock() + longestLobby
	}
}

// start ends the lobby. It is idempotent.
func (e *state) start(news string) error {
	return e.act(func() (string, error) {
		if e.lobbyEnds == 0 {
			return "", nil
		}
		e.lobbyEnds = 0
		return news, nil
	})
}

// Start is called by the button on the facilitator's page.
func (x exercise) Start() error { return x.game.state.start(facilitator + " started the game day") }

// awaitStart returns when the lobby or the game day has ended.
func (e *state) awaitStart(ctx context.Context) error {
	for {
		changed := e.Changed()
		wall := e.wall()
		if wall.LobbyEnds == 0 {
			return nil
		}
		select {
		case <-changed:
		case <-time.After(wall.LobbyEnds - wall.Now):
			// It fails only if the game day is over.
			_ = e.start(fmt.Sprintf("the game day started automatically after %s in the lobby", words.Roughly(longestLobby)))
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
