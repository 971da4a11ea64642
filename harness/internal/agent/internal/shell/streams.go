//go:build linux

package shell

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
)

// feedLinger is how long the input pipe stays open after a copy error. Its readers are being killed, and must not mistake the
// error for EOF. It is shorter than cancelLinger, so that a blocked read returns in time even if deadlines no longer work, as
// happens once the descriptor was passed to a program.
const feedLinger = cancelLinger / 2

// feed returns a pipe with the content of in, because a program needs a file as its standard input. Call end when the pipe
// is no longer read.
func feed(in io.Reader) (file *os.File, end func(), err error) {
	file, to, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	over := make(chan struct{})
	go func() {
		defer to.Close()
		if _, err := io.Copy(to, in); err == nil {
			return
		}
		select {
		case <-over:
		case <-time.After(feedLinger):
		}
	}()
	return file, func() {
		_ = file.Close()
		close(over)
		_ = to.Close() // ends a write to a pipe that something holds open
	}, nil
}

// connectOutput sets a command's standard output and error. Call flush when the program has exited, or could not be started.
// Later writes fail with EPIPE, or are discarded if dropLater is set.
func connectOutput(cmd *exec.Cmd, stdout, stderr io.Writer, dropLater bool) (flush func(), err error) {
	var outlets []*outlet
	flush = func() {
		for _, o := range outlets {
			o.end()
		}
	}
	asFile := func(w io.Writer) (io.Writer, error) {
		if file, ok := w.(*os.File); ok {
			return file, nil
		}
		o, err := newOutlet(w, dropLater)
		if err != nil {
			flush()
			return nil, err
		}
		outlets = append(outlets, o)
		return o.theirs, nil
	}
	cmd.Stdout, err = asFile(stdout)
	if stderr == stdout { // 2>&1: one pipe keeps the order
		cmd.Stderr = cmd.Stdout
	} else if err == nil {
		cmd.Stderr, err = asFile(stderr)
	}
	return flush, err
}

// outlet copies a program's output to a writer. A slow writer slows the program down, and no output is dropped.
type outlet struct {
	to            io.Writer
	ours, theirs  *os.File
	done, flushed chan struct{} // closed when pump and end return
}

func newOutlet(to io.Writer, dropLater bool) (*outlet, error) {
	ours, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	o := &outlet{to: to, ours: ours, theirs: theirs, done: make(chan struct{}), flushed: make(chan struct{})}
	go func() {
		defer ours.Close()
		o.pump()
		if dropLater {
			<-o.flushed
			_ = ours.SetReadDeadline(time.Time{})
			_, _ = io.Copy(io.Discard, ours)
		}
	}()
	return o, nil
}

// measure returns how many bytes a pipe has now, and how many it can hold.
func measure(pipe *os.File) (unread, capacity int, err error) {
	raw, err := pipe.SyscallConn()
	if err != nil {
		return 0, 0, err
	}
	var noCount, noCapacity error
	err = raw.Control(func(fd uintptr) {
		unread, noCount = unix.IoctlGetInt(int(fd), unix.TIOCINQ) // FIONREAD in pipe(7)
		capacity, noCapacity = unix.FcntlInt(fd, unix.F_GETPIPE_SZ, 0)
	})
	return unread, capacity, errors.Join(err, noCount, noCapacity)
}

// pump copies until the pipe ends. What the pipe has at the program's exit is the rest of its output, and is copied without a
// deadline. A process that left the program's group may hold the pipe open. So after that, pump reads at most the pipe's
// capacity, and waits at most child.OutputLinger for each read.
func (o *outlet) pump() {
	defer close(o.done)
	to := struct{ io.Writer }{o.to} // a ReadFrom would keep a shared buffer while it waits
	if _, err := io.Copy(gathering{to}, o.ours); !errors.Is(err, os.ErrDeadlineExceeded) {
		return
	}
	_ = o.ours.SetReadDeadline(time.Time{})
	unread, capacity, err := measure(o.ours)
	if err != nil {
		return
	}
	if _, err := io.CopyN(to, o.ours, int64(unread)); err == nil {
		_, _ = io.CopyN(to, lingering{o.ours}, int64(capacity))
	}
}

// gathering is a writer that pauses after a small piece of output, so that more can gather in the pipe. Each piece wakes several
// processes on its way to the drill, and a traced script prints one for each command.
type gathering struct{ to io.Writer }

func (g gathering) Write(p []byte) (int, error) {
	const small, pause = 2 << 10, 2 * time.Millisecond
	n, err := g.to.Write(p)
	if n < small {
		<-time.After(pause)
	}
	return n, err
}

// lingering is a pipe whose reads wait at most child.OutputLinger.
type lingering struct{ pipe *os.File }

func (l lingering) Read(p []byte) (int, error) {
	_ = l.pipe.SetReadDeadline(time.Now().Add(child.OutputLinger))
	return l.pipe.Read(p)
}

// end waits for the rest of the output of a program that has exited.
func (o *outlet) end() {
	_ = o.theirs.Close()
	_ = o.ours.SetReadDeadline(time.Now()) // tells pump
	<-o.done
	close(o.flushed)
}
