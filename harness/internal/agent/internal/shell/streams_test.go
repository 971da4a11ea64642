//go:build linux

package shell

import (
	"bytes"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
)

// A program that has ended has printed everything, however long its reader takes.
func TestSlowReaderOfAProgram(t *testing.T) {
	var printed bytes.Buffer
	gate, ended := make(chan struct{}), make(chan struct{})
	o, err := newOutlet(writerFunc(func(p []byte) (int, error) { <-gate; return printed.Write(p) }), false)
	if err != nil {
		t.Fatal(err)
	}
	text := bytes.Repeat([]byte("x"), 64<<10) // the default capacity of a pipe
	if _, err := o.theirs.Write(text); err != nil {
		t.Fatal(err)
	}
	go func() { defer close(ended); o.end() }()
	select {
	case <-ended:
		t.Error("its end did not wait for the reader")
	case <-time.After(2 * child.OutputLinger):
	}
	close(gate)
	if <-ended; !bytes.Equal(printed.Bytes(), text) {
		t.Errorf("%d bytes of %d arrive", printed.Len(), len(text))
	}
}

// The cat of uutils enlarges the pipe of its output.
func TestOutputInAnEnlargedPipeArrivesWhole(t *testing.T) {
	const size = 1 << 20
	printed := 0
	gate := make(chan struct{})
	o, err := newOutlet(writerFunc(func(p []byte) (int, error) { <-gate; printed += len(p); return len(p), nil }), false)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := unix.FcntlInt(o.theirs.Fd(), unix.F_SETPIPE_SZ, size); err != nil {
		t.Fatal(err)
	}
	if _, err := o.theirs.Write(make([]byte, size)); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(gate)
		eventually(t, "the program has ended", func() bool { _, err := o.theirs.Stat(); return err != nil })
	}()
	if o.end(); printed != size {
		t.Errorf("got %d bytes, want %d", printed, size)
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
