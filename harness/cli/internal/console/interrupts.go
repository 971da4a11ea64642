package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// ErrInterrupted is the cause of a context that Ctrl-C or SIGTERM ended.
var ErrInterrupted = errors.New("interrupted")

// StopSignals returns the signals that stop a command: SIGINT (Ctrl-C), SIGTERM and, except under nohup, SIGHUP. Catching an
// ignored signal would also end the protection of the programs that the command starts.
func StopSignals() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}
}

// Interrupts handles the StopSignals. The first signal cancels the command's context, which starts the teardown. Further signals
// do not abort the teardown.
//
// SIGPIPE is ignored: by default a reader that goes away (run … | head) would end this process
// without a tear-down.
type Interrupts struct {
	Context context.Context // the command's context
	end     context.CancelCauseFunc

	mu       sync.Mutex
	messages io.Writer
	handler  func(os.Signal) bool // see Intercept; may be nil
}

// CatchInterrupts catches the signals until the returned function is called.
func CatchInterrupts(parent context.Context, messages io.Writer) (*Interrupts, func()) {
	i := &Interrupts{messages: messages}
	i.Context, i.end = context.WithCancelCause(parent)
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, append(StopSignals(), syscall.SIGPIPE)...)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		for s := range signals {
			if s != syscall.SIGPIPE {
				i.Handle(s)
			}
		}
	}()
	return i, func() {
		signal.Stop(signals)
		close(signals)
		<-watched
		i.end(nil)
	}
}

// Intercept passes signals to handler first, and redirects output to messages, until the returned function is called. If
// handler returns false, the signal stops the command as usual.
func (i *Interrupts) Intercept(handler func(os.Signal) bool, messages io.Writer) func() {
	if i == nil {
		return func() {}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	before := i.messages
	i.handler = handler
	i.messages = messages
	return func() {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.handler = nil
		i.messages = before
	}
}

// Handle reacts to one signal.
func (i *Interrupts) Handle(s os.Signal) {
	i.mu.Lock()
	handler, messages := i.handler, i.messages
	i.mu.Unlock()
	switch {
	case handler != nil && i.Context.Err() == nil && handler(s):
	case i.Context.Err() == nil:
		i.end(ErrInterrupted)
		fmt.Fprint(messages, "firedrill: interrupted, tearing down\n")
	default:
		fmt.Fprint(messages, "firedrill: still tearing down\nhint: if you use SIGKILL, run `firedrill clean` afterwards to remove the leftovers\n")
	}
}
