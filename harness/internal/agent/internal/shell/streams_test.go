//go:build linux

package shell

import (
	"bytes"
	"testing"
	"time"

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
	text := bytes.Repeat([]byte("x"), o.holds)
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

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
