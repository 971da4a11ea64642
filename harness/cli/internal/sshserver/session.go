package sshserver

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/crypto/ssh"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Session is one login of a player.
type Session struct {
	Player  string
	Term    string          // the terminal type; empty for a session without a terminal
	Streams harness.Streams // Out and Err may be used concurrently
	Resized chan struct{}   // receives after Size has changed

	channel ssh.Channel
	window  atomic.Pointer[window]
}

// window is the payload of "window-change". See RFC 4254, section 6.7.
type window struct{ Columns, Rows, Width, Height uint32 }

func newSession(player string, channel ssh.Channel) *Session {
	s := &Session{Player: player, channel: channel, Resized: make(chan struct{}, 1)}
	s.Streams = harness.Streams{In: channel, Out: &lockedWriter{to: channel}, Err: &lockedWriter{to: channel.Stderr()}}
	s.window.Store(&window{})
	return s
}

// Size returns the size of the terminal, which is 0 by 0 if it is unknown.
func (s *Session) Size() (columns, rows int) {
	w := s.window.Load()
	return int(min(w.Columns, math.MaxUint16)), int(min(w.Rows, math.MaxUint16))
}

// Say prints a message to the player, with control characters escaped.
func (s *Session) Say(format string, args ...any) {
	text := harness.Printable(fmt.Sprintf(format, args...)) + "\n"
	if s.Term != "" { // the player's terminal is in raw mode
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	fmt.Fprint(s.Streams.Err, text)
}

// serve answers the session's requests until its channel is closed. It refuses all that it does not know, such as variables,
// subsystems, and the forwarding of an agent or of X11.
func (s *Session) serve(server *Server, game Game, requests <-chan *ssh.Request) {
	ctx, hangUp := context.WithCancel(server.ctx)
	defer hangUp()
	programs := map[string]func(context.Context, *Session) int{"shell": game.Shell, "exec": refuseCommand}
	started := false

	for request := range requests {
		// An error of Reply means that the client is gone, which also ends this loop.
		switch program := programs[request.Type]; {
		case request.Type == "window-change":
			_ = request.Reply(s.resize(request.Payload), nil)
		case request.Type == "pty-req" && !started:
			_ = request.Reply(s.setTerminal(request.Payload), nil)
		case program != nil && !started:
			started = true
			_ = request.Reply(true, nil)
			server.spawn(func() { s.run(ctx, program) })
		default:
			_ = request.Reply(false, nil)
		}
	}
}

// run runs a program, sends its exit code, and ends the session.
func (s *Session) run(ctx context.Context, program func(context.Context, *Session) int) {
	defer s.channel.Close()
	status := struct{ Code uint32 }{uint32(program(ctx, s))}
	_, _ = s.channel.SendRequest("exit-status", false, ssh.Marshal(status)) // the client may be gone
}

// refuseCommand rejects `ssh HOST COMMAND`, because only commands entered in a shell are recorded.
func refuseCommand(_ context.Context, s *Session) int {
	s.Say("firedrill: a game day offers only a shell\nhint: run ssh without a command, and type or pipe your commands into it")
	return 1
}

var validTerm = lazyregexp.New(`^[\w.+-]{1,64}$`)

// setTerminal handles "pty-req". See RFC 4254, section 6.2.
func (s *Session) setTerminal(payload []byte) bool {
	var pty struct {
		Term                         string
		Columns, Rows, Width, Height uint32
		Modes                        string
	}
	if ssh.Unmarshal(payload, &pty) != nil {
		return false
	}
	s.Term = "dumb"
	if validTerm.MatchString(pty.Term) {
		s.Term = pty.Term
	}
	s.window.Store(&window{Columns: pty.Columns, Rows: pty.Rows})
	s.Streams.Err = s.Streams.Out // a terminal has one stream, which keeps messages and output in order
	return true
}

func (s *Session) resize(payload []byte) bool {
	var w window
	if ssh.Unmarshal(payload, &w) != nil {
		return false
	}
	s.window.Store(&w)
	select {
	case s.Resized <- struct{}{}:
	default: // an earlier change is still pending
	}
	return true
}

// lockedWriter serializes writes, because an ssh.Channel reuses one buffer for each of its streams.
type lockedWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (w *lockedWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.to.Write(p)
}
