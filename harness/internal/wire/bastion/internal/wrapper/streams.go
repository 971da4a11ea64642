//go:build unix

package wrapper

import (
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// maxStream is how many bytes are recorded from the start, and from the end, of each stream.
const maxStream = 8 << 10

// streams holds the standard streams for a child process. Each is either inherited from this process, or tapped: routed through
// a pipe so that its data can be recorded.
type streams struct {
	files           []*os.File // by descriptor
	pipes           []*os.File // the entries of files that are pipes
	printing        sync.WaitGroup
	in, out, errOut *clip.Clip
}

func newStreams() *streams {
	return &streams{
		files: []*os.File{os.Stdin, os.Stdout, os.Stderr},
		in:    &clip.Clip{Most: maxStream}, out: &clip.Clip{Most: maxStream}, errOut: &clip.Clip{Most: maxStream},
	}
}

// tapLog records standard error without forwarding it. The other streams stay untapped, so that sftp's file data avoids an
// extra pipe.
func (s *streams) tapLog() { s.tapOutput(syscall.Stderr, s.errOut) }

// tapAll records and forwards all three streams.
func (s *streams) tapAll() {
	s.tapErrors()
	s.tapInput()
	s.tapOutput(syscall.Stdout, io.MultiWriter(s.out, os.Stdout))
}

func (s *streams) tapErrors() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // if the reader is gone, SIGPIPE must kill the child and not this process
	s.tapOutput(syscall.Stderr, io.MultiWriter(s.errOut, os.Stderr))
}

func (s *streams) tapInput() {
	theirs, ours, err := os.Pipe()
	if err != nil {
		return // the command still runs
	}
	s.files[syscall.Stdin] = theirs
	s.pipes = append(s.pipes, theirs)
	go func() { // it may outlast the child, because a client need not close its input
		forward(ours, os.Stdin, s.in)
		_ = ours.Close()
	}()
}

func (s *streams) tapOutput(descriptor int, to io.Writer) {
	ours, theirs, err := os.Pipe()
	if err != nil {
		return // the command still runs
	}
	s.files[descriptor] = theirs
	s.pipes = append(s.pipes, theirs)
	s.printing.Go(func() {
		_, _ = io.Copy(to, ours)
		_ = ours.Close()
	})
}

// start starts a child with these streams.
func (s *streams) start(program string, argv []string) (*os.Process, error) {
	child, err := os.StartProcess(program, argv, &os.ProcAttr{Files: s.files})
	s.closePipes()
	return child, err
}

func (s *streams) closePipes() {
	for _, pipe := range s.pipes {
		_ = pipe.Close()
	}
}

// wait waits for the end of the output, as sshd does, and returns what was kept.
func (s *streams) wait() (r realstep.Result) {
	s.printing.Wait()
	r.Input, r.InputDropped = s.in.Kept()
	if r.InputDropped > 0 { // only its beginning is recorded
		r.Input = r.Input[:maxStream]
		r.InputDropped += maxStream
	}
	r.Stdout = r.Text(s.out)
	r.Stderr = r.Text(s.errOut)
	return r
}

// tapTimeout is how long to wait for EOF after a child has exited. A background job may keep the pipe open.
const tapTimeout = time.Second

// TapErrors returns a file to use as a child's standard error. After the child exits, printed returns up to limit bytes each
// from the start and the end of that output. Nothing is recorded if standard error is a terminal, because the child may prompt
// on it.
func TapErrors(limit int) (errOut *os.File, printed func() string) {
	s := newStreams()
	s.errOut.Most = limit
	info, err := os.Stderr.Stat()
	null, _ := os.Stat(os.DevNull)
	if err == nil && (info.Mode()&os.ModeCharDevice == 0 || os.SameFile(info, null)) {
		s.tapErrors()
	}
	return s.files[syscall.Stderr], func() string {
		s.closePipes()
		done := make(chan realstep.Result, 1)
		go func() { done <- s.wait() }()
		select {
		case r := <-done:
			return r.Stderr
		case <-time.After(tapTimeout):
			return ""
		}
	}
}
