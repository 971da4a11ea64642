package relay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Conn is the connection of one call: a net.Conn, or one stream of a multiplexed session. A deadline must interrupt pending
// reads and writes. One side may close while the other is still reading.
type Conn interface {
	io.ReadWriteCloser
	SetReadDeadline(time.Time) error
	SetWriteDeadline(time.Time) error
}

// ErrHungUp is the cause of a served command's context when the caller hung up or
// closed the connection.
var ErrHungUp = errors.New("the client disconnected")

// ErrCut means that the connection was lost before the command's exit status was delivered.
var ErrCut = errors.New("the connection was lost before the command's exit status was received")

// HangUpLimit is how long the other side may take, after a context has ended, to read
// what is sent to it and to report the command's end.
const HangUpLimit = 5 * time.Second

// maxText is how many bytes of an error message are sent. JSON escaping can expand each byte to six.
const maxText = 8 << 10

// ending is how a command ended.
type ending struct {
	Code   int    `json:"code"`
	Failed bool   `json:"failed,omitempty"` // run returned an error
	Error  string `json:"error,omitempty"`  // its text
}

// Serve runs one command for the caller at the other end of conn and reports how it
// ended: the code, and the text of err if there is one. It calls run once, in this
// goroutine, and returns when run has returned and no goroutine of Serve is left.
//
// The context of run is canceled when ctx is, or with the cause ErrHungUp when the caller hangs up. From then on the streams
// fail. In also fails if the caller's input was interrupted, so io.EOF always means complete input. Out and Err are safe for
// concurrent use. A write blocks until the caller has room for it, and fails once run has returned.
//
// Serve returns nil if the result was sent, and otherwise an error that wraps ErrCut. It does not close conn, but conn cannot
// be reused.
func Serve(ctx context.Context, conn Conn, run func(context.Context, harness.Streams) (code int, err error)) error {
	ctx, cancel := context.WithCancelCause(ctx)
	caller := newPeer(conn)
	arrived := make(chan frame, window+1) // one more for the end of the input
	hurry := func() { _ = conn.SetWriteDeadline(time.Now().Add(HangUpLimit)) }
	forget := context.AfterFunc(ctx, hurry)
	reading := make(chan struct{})
	go func() {
		defer close(reading)
		cancel(readCaller(caller, arrived))
	}()
	defer func() {
		forget()
		cancel(nil)
		_ = conn.SetReadDeadline(time.Now())
		<-reading
	}()
	running, over := context.WithCancel(ctx)
	defer over()
	code, err := run(ctx, harness.Streams{
		In:  &input{ctx: running, caller: caller, arrived: arrived},
		Out: &printer{running, caller, kindOut},
		Err: &printer{running, caller, kindErr},
	})
	over()
	if ctx.Err() != nil {
		hurry()
	}
	if err := caller.write(kindEnd, endingOf(code, err)); err != nil {
		return fmt.Errorf("%w: %w", ErrCut, err)
	}
	return nil
}

// readCaller reads the caller's frames until the caller hangs up or the connection fails, and returns the reason.
func readCaller(caller *peer, input chan<- frame) error {
	for {
		f, err := readFrame(caller.conn)
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET): // a reset means that the caller closed with unread data
			return ErrHungUp
		case err != nil:
		case f.kind == kindHangUp:
			return ErrHungUp
		case f.kind == kindInput:
			err = put(input, f)
		case f.kind == kindTaken:
			err = caller.taken()
		default:
			err = protocolError("unexpected frame of kind %d from the client", f.kind)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrCut, err)
		}
	}
}

func endingOf(code int, err error) []byte {
	end := ending{Code: code}
	if err != nil {
		end.Failed = true
		end.Error = err.Error()
	}
	if len(end.Error) > maxText {
		end.Error = end.Error[:maxText] + "…"
	}
	end.Error = strings.ToValidUTF8(end.Error, "\uFFFD")
	text, _ := json.Marshal(end) // it cannot fail
	return text
}

// input is the command's standard input. One goroutine at a time reads it.
type input struct {
	ctx     context.Context
	caller  *peer
	arrived <-chan frame
	last    frame
	rest    []byte // the unread part of the last frame
	ended   bool
}

func (in *input) Read(p []byte) (int, error) {
	if len(in.rest) == 0 && !in.ended {
		select {
		case f := <-in.arrived:
			in.last.release()
			in.last = f
			in.rest = f.payload
			in.ended = len(f.payload) == 0
			if !in.ended {
				in.caller.took()
			}
		case <-in.ctx.Done():
		}
	}
	switch {
	case in.ctx.Err() != nil:
		return 0, context.Cause(in.ctx)
	case in.ended:
		return 0, io.EOF
	}
	n := copy(p, in.rest)
	in.rest = in.rest[n:]
	return n, nil
}

// printer is the command's standard output, or its standard error.
type printer struct {
	ctx    context.Context
	caller *peer
	kind   kind
}

func (o *printer) Write(p []byte) (int, error) { return o.caller.send(o.ctx, o.kind, p) }
