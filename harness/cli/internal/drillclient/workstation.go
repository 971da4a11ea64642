package drillclient

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"

	"golang.org/x/term"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// workstationShell is a local player's shell in the workstation container of a game day with --cluster.
type workstationShell struct {
	socket, name string
	in, out, err *os.File
}

// run runs the shell, and returns its exit code. As with ssh, the shell gets a pseudo-terminal if standard input is a terminal.
// The local terminal is then put into raw mode, so that every key is forwarded, including Ctrl-C.
func (s workstationShell) run(ctx context.Context) (int, error) {
	kind := ""
	if fd := int(s.in.Fd()); term.IsTerminal(fd) {
		kind = cmp.Or(os.Getenv("TERM"), "dumb")
		modes, err := term.MakeRaw(fd)
		if err != nil {
			return 0, fmt.Errorf("hand the terminal to the shell: %w", err)
		}
		defer func() { _ = term.Restore(fd, modes) }() // the terminal may be closed by now
		defer s.followSize(ctx)()
	}
	code, err := bastion.Do(ctx, s.socket, s.call(bastion.Shell, kind), harness.Streams{In: s.in, Out: s.out, Err: s.err})
	if err != nil && kind != "" && kind != "dumb" {
		fmt.Fprint(s.out, resetModes)
	}
	return code, err
}

// resetModes resets the terminal modes that a disconnected line editor, pager or tmux may have left set: the alternate screen
// and its scrolling region, mouse reporting, bracketed paste, the keypad and the hidden cursor. It enters the alternate screen
// first, because leaving that screen moves the cursor.
const resetModes = "\x1b[?1049h\x1b[r\x1b[?1049l\x1b[?1000l\x1b[?1002l\x1b[?2004l\x1b[?1l\x1b>\x1b[?25h\r\n"

// followSize passes each change of the terminal's size on, until stop is called.
func (s workstationShell) followSize(ctx context.Context) (stop func()) {
	changed := make(chan os.Signal, 1)
	signal.Notify(changed, syscall.SIGWINCH)
	var following sync.WaitGroup
	following.Go(func() {
		for range changed {
			_, _ = bastion.Do(ctx, s.socket, s.call(bastion.Resize), harness.Streams{}) // the shell works with the old size too
		}
	})
	return func() {
		signal.Stop(changed)
		close(changed)
		following.Wait()
	}
}

// call returns a call whose arguments begin with the terminal's size, which is 0 by 0 if it is unknown.
func (s workstationShell) call(verb string, more ...string) bastion.Call {
	columns, rows, _ := term.GetSize(int(s.in.Fd()))
	return bastion.Call{By: s.name, Verb: verb, Args: append([]string{strconv.Itoa(rows), strconv.Itoa(columns)}, more...)}
}
