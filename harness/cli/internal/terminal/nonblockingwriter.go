package terminal

import (
	"errors"
	"io"
	"time"
)

// NonBlockingWriter writes in the background, so that a game day does not wait for its
// terminal, which may be stopped or closed. Write never fails; End returns the first error.
type NonBlockingWriter struct {
	to    io.Writer
	texts chan []byte // sending nil stops the goroutine
	done  chan error
}

// maxWaiting is the number of writes that are queued while the terminal is blocked. Further writes are dropped.
const maxWaiting = 1 << 16

// NewNonBlockingWriter starts a writer. The caller must End it.
func NewNonBlockingWriter(to io.Writer) *NonBlockingWriter {
	w := &NonBlockingWriter{to: to, texts: make(chan []byte, maxWaiting), done: make(chan error, 1)}
	go func() {
		var err error
		for text := <-w.texts; text != nil; text = <-w.texts {
			if err == nil {
				_, err = to.Write(text)
			}
		}
		w.done <- err
	}()
	return w
}

func (w *NonBlockingWriter) Write(p []byte) (int, error) {
	select {
	case w.texts <- append([]byte{}, p...):
	default:
	}
	return len(p), nil
}

var errStopped = errors.New("the terminal is stopped")

// End waits until everything is written, for at most this long.
func (w *NonBlockingWriter) End(timeout time.Duration) error {
	expired := time.After(timeout)
	select {
	case w.texts <- nil:
	case <-expired:
		return errStopped
	}
	select {
	case err := <-w.done:
		return err
	case <-expired:
		return errStopped
	}
}
