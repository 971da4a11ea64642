package gamedayrun

import "context"

// holdDebrief keeps serving the web pages after the drill, while people are reading them. It returns immediately if the game
// day was interrupted, because a signal must stop the command.
func (g *GameDay) holdDebrief(ctx context.Context) {
	if g.pages == nil || g.interrupted.Load() || ctx.Err() != nil {
		return
	}
	ctx, end := context.WithCancel(ctx)
	defer end()
	g.endDebrief.Store(&end)
	g.pages.Linger(ctx, func() {
		g.Runner.Console.Progress("\nThe dashboard stays open for the debrief. Close the game day on the facilitator's page, or press Ctrl-C.\n")
	})
}
