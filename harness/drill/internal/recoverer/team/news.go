package team

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// news streams game day announcements to the players' shells. It has its own socket, because the command socket is closed
// before the checks run.
type news struct {
	state   *state
	goal    func() []string // the conditions for a successful recovery
	server  *bastion.Server
	served  chan struct{}
	readers atomic.Int64

	verdict string
	judged  chan struct{} // closed once verdict is set
}

// openNews takes calls at a socket in dir, until conclude is called.
func openNews(dir string, e *state, goal func() []string) (*news, error) {
	server, err := bastion.Listen(dir)
	if err != nil {
		return nil, err
	}
	n := &news{state: e, goal: goal, server: server, served: make(chan struct{}), judged: make(chan struct{})}
	go func() {
		defer close(n.served)
		_ = crew.Surely(func() error { return server.Serve(n) }) // the game day goes on without news
	}()
	return n, nil
}

// Do prints the news on standard output until the game day is over, and then the verdict on standard error.
func (n *news) Do(ctx context.Context, _ bastion.Call, s harness.Streams) (code int, err error) {
	n.readers.Add(1)
	defer n.readers.Add(-1)
	if err := n.follow(ctx, s.Out); err != nil {
		return 0, err
	}
	select {
	case <-n.judged:
		_, err = io.WriteString(s.Err, n.verdict)
		return 0, err
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
}

func (n *news) follow(ctx context.Context, to io.Writer) error {
	var told gameday.Wall
	for changed := n.state.Changed(); !n.state.IsOver(); changed = n.state.Changed() {
		wall := n.state.wall()
		for _, line := range n.between(told, wall) {
			if _, err := fmt.Fprintln(to, line); err != nil {
				return err
			}
		}
		told = wall
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// between returns the announcements for the changes between two dashboard states.
func (n *news) between(before, now gameday.Wall) (lines []string) {
	if before.LobbyEnds == 0 && now.LobbyEnds > 0 {
		lines = append(lines, "You are in the lobby. Look around, but change nothing: the facilitator will start the game day.")
	}
	if before.LobbyEnds > 0 && now.LobbyEnds == 0 {
		lines = append(lines, "The game day has started. Something may break at any moment.")
	}
	if before.Alarm == 0 && now.Alarm > 0 {
		lines = append(lines, fmt.Sprintf("ALARM: %s. The team has %s left. The goal:", n.state.whyAlarm(), words.Roughly(now.Left)))
		for i, condition := range n.goal() {
			if i == plainGoalCount {
				lines = append(lines, "In detail:")
			}
			lines = append(lines, "  "+condition)
		}
	}
	if before.Alarm > 0 && now.Symptom != before.Symptom {
		lines = append(lines, "ALARM: "+now.Symptom+".")
	}
	if now.RTO > 0 && before.Outage <= now.RTO && now.Outage > now.RTO {
		lines = append(lines, fmt.Sprintf("The outage has exceeded the RTO of %v. Continue the recovery: the other goals still count.", now.RTO))
	}
	for _, h := range now.Hints[len(before.Hints):] {
		lines = append(lines, "A hint from the facilitator: "+h.Text)
	}
	switch {
	case now.Paused && !before.Paused:
		lines = append(lines, "The game day is paused: commands are refused, and the team's clock is stopped.")
	case before.Paused && !now.Paused:
		lines = append(lines, "The game day has resumed.")
	}
	return lines
}

// conclude tells the shells the verdict, and closes the socket. Its errors are dropped, because the drill has ended.
func (n *news) conclude(verdict string) {
	n.verdict = verdict
	close(n.judged)
	ctx, cancel := context.WithTimeout(context.Background(), disconnectTimeout)
	defer cancel()
	_ = wait.Until(ctx, wait.Often, "the shells have the verdict", func(context.Context) (bool, string) { return n.readers.Load() == 0, "" })
	_ = n.server.Close()
	<-n.served
}

const noVerdict = "There is no verdict. The facilitator's terminal says why.\n"

// maxFindings is how many findings a shell shows with the verdict.
const maxFindings = 3

// verdictText returns the result for the shells. It names the after-action report, unless path is empty.
func verdictText(s harness.Scenario, r *reports.Report, path string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s  %s: %s\n", strings.ToUpper(r.Verdict.Word()), s.Name, r.WithHostNames(s.Summary))
	if m := r.VersionMismatch; m != nil {
		fmt.Fprintf(&text, "  %s\n", m)
	}
	failed := slices.DeleteFunc(slices.Clone(r.Findings), func(f harness.Finding) bool { return f.Verdict == harness.Held || f.Kind.IsRisk() })
	if r.Verdict == harness.Violated {
		failed = slices.DeleteFunc(failed, func(f harness.Finding) bool { return f.Verdict != harness.Violated })
	}
	for _, f := range failed[:min(len(failed), maxFindings)] {
		fmt.Fprintf(&text, "  %s: %s\n", f.Check, r.WithHostNames(words.FirstLine(f.Detail)))
	}
	if more := len(failed) - maxFindings; more > 0 {
		fmt.Fprintf(&text, "  and %d more\n", more)
	}
	if r.Cause != nil {
		fmt.Fprintf(&text, "  cause: %s\n", r.Cause.Text)
	}
	if r.Facts != nil {
		for _, d := range r.Facts.Down {
			fmt.Fprintf(&text, "  down: %s on %s: %s\n", d.Program, d.Host, cmp.Or(words.FirstLine(d.LastWords), d.State, "no reason is known"))
		}
	}
	text.WriteString(debriefText(*r))
	if absolute, err := filepath.Abs(path); err == nil && path != "" { // a shell has another working directory
		fmt.Fprintf(&text, "  after-action report: %s\n", absolute)
	}

	verdict := text.String()
	for _, b := range r.Backups {
		if b.File != "" {
			verdict = strings.ReplaceAll(verdict, b.Name, b.File)
		}
	}
	return verdict
}
