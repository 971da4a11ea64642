package drillclient

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sshserver"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// remoteShell is the shell of a player who has logged in over ssh. It runs only in the workstation container, never directly on
// the facilitator's machine. A game day without a workstation rejects it.
type remoteShell struct {
	socket   string
	id       string // tells the sessions of one player apart
	session  *sshserver.Session
	keyboard *keyboard
}

// RemoteShell runs a player's shell on the workstation of the game day at a socket, and returns its exit code.
func RemoteShell(ctx context.Context, socket string, s *sshserver.Session) int {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := remoteShell{socket: socket, id: rand.Text(), session: s}
	call := bastion.Call{By: s.Player, Verb: bastion.Join, Args: []string{s.Player, r.id}}
	joined, ok := join(ctx, socket, call)
	if !ok {
		return r.fail(joined.err)
	}

	s.Say("Welcome to the game day, %s. Your commands are recorded, and the team sees them on the dashboard.", s.Player)
	s.Say("If your connection drops, run the same ssh command again. Work in tmux to keep your commands running.\n")
	s.Say("  dashboard  %s\n%s", sshserver.WallURL, joined.kit.Greeting)
	verdict := followNews(ctx, joined.kit.News, call, func(line string) {
		columns, _ := s.Size()
		printNews(s.Streams.Err, s.Term, columns, line)
	})

	r.keyboard = readKeyboard(s.Streams.In)
	code, err := r.run(joined.ctx)
	joined.leave()
	if joined.whyOver.Len() > 0 {
		s.Say("firedrill: %s", strings.TrimSpace(joined.whyOver.String()))
		r.debrief(ctx, verdict)
		return 0
	}
	if err != nil {
		return r.fail(err)
	}
	return code
}

// fail prints an error, and returns the exit code for it.
func (r remoteShell) fail(err error) int {
	if errors.Is(err, bastion.ErrGone) {
		err = bastion.ErrGone // without the path of the socket
	}
	r.session.Say("firedrill: %v", err)
	return bastion.CodeBroke
}

// run runs the shell, and passes on the changes of the terminal's size.
func (r remoteShell) run(ctx context.Context) (int, error) {
	defer r.keyboard.forShell.Close()
	var following sync.WaitGroup
	defer following.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	following.Go(func() { r.followSize(ctx) })

	kind := r.session.Term
	streams := r.session.Streams
	streams.In = r.keyboard.forShell
	code, err := bastion.Do(ctx, r.socket, r.call(bastion.Shell, kind, r.id), streams)
	if err != nil && kind != "" && kind != "dumb" {
		fmt.Fprint(streams.Out, resetModes)
	}
	return code, err
}

func (r remoteShell) followSize(ctx context.Context) {
	for {
		select {
		case <-r.session.Resized:
			_, _ = bastion.Do(ctx, r.socket, r.call(bastion.Resize, r.id), harness.Streams{}) // the shell works with the old size too
		case <-ctx.Done():
			return
		}
	}
}

// call returns a call whose arguments begin with the terminal's size.
func (r remoteShell) call(verb string, more ...string) bastion.Call {
	columns, rows := r.session.Size()
	return bastion.Call{By: r.session.Player, Verb: verb, Args: append([]string{strconv.Itoa(rows), strconv.Itoa(columns)}, more...)}
}

// debrief prints the verdict. It then keeps the session open, because the player reaches the dashboard through this ssh
// connection.
func (r remoteShell) debrief(ctx context.Context, verdict <-chan string) {
	r.session.Say("The checks are running. Stay connected, because you cannot log in again. Open the dashboard: %s\n", sshserver.WallURL)
	select {
	case text := <-verdict:
		r.session.Say("%s\n", cmp.Or(strings.TrimSpace(text), "There is no result. Ask the facilitator."))
	case <-r.keyboard.interrupted:
		return
	}

	r.session.Say("The dashboard shows the debrief and the report until the game day is closed. Press Ctrl-C to leave.")
	select {
	case <-ctx.Done():
		r.session.Say("The game day is closed.")
	case <-r.keyboard.ended:
	}
}

// keyboard is a player's input. It goes to the shell until forShell is closed, and is then watched for Ctrl-C and Ctrl-D.
type keyboard struct {
	forShell    *io.PipeReader
	interrupted chan struct{} // closed on Ctrl-C or Ctrl-D
	ended       chan struct{} // closed on Ctrl-C, Ctrl-D or EOF
}

// readKeyboard starts a goroutine that reads a player's input. The goroutine exits no later than the end of the session.
func readKeyboard(in io.Reader) *keyboard {
	const leaveKeys = "\x03\x04"
	forShell, toShell := io.Pipe()
	k := &keyboard{forShell: forShell, interrupted: make(chan struct{}), ended: make(chan struct{})}
	go func() {
		defer close(k.ended)
		defer toShell.Close()
		typed := make([]byte, 32<<10)
		for {
			n, err := io.ReadAtLeast(in, typed, 1)
			if err != nil {
				return
			}
			if _, err := toShell.Write(typed[:n]); err != nil && bytes.ContainsAny(typed[:n], leaveKeys) {
				close(k.interrupted)
				return
			}
		}
	}()
	return k
}
