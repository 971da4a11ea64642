package relay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// RemoteError is an error message from the server that ran the command.
type RemoteError struct{ Text string }

func (e *RemoteError) Error() string { return e.Text }

// Call runs a command at the other end of conn, with these streams. It returns when the
// command has ended and all its output was written. The code is the one that the other
// side returned, and a *RemoteError is the error that came with it.
//
// When ctx ends, Call hangs up, waits at most HangUpLimit for the command's end, and
// returns ctx's cause. It also hangs up when a stream of s fails, and returns that
// error. If the connection breaks first, the error wraps ErrCut.
//
// A single goroutine writes to Out and Err, in the order in which the command printed. Nothing is written after Call returns,
// except by a write that was still blocked HangUpLimit after ctx was done. A read of In, such as from a terminal, may still be
// pending when Call returns; its result is discarded.
//
// Call closes conn.
func Call(ctx context.Context, conn Conn, s harness.Streams) (int, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	server := newPeer(conn)
	arrived := make(chan frame, window)
	var end ending
	var cut error // why no exit status was received
	var own sync.WaitGroup
	own.Go(func() {
		defer close(arrived)
		end, cut = readServer(server, arrived)
	})
	go sendInput(ctx, cancel, server, s.In) // a read of In may never return
	passed := make(chan struct{})
	go func() {
		defer close(passed)
		passOn(cancel, server, arrived, s)
	}()
	select {
	case <-passed:
	case <-ctx.Done():
		_ = conn.SetWriteDeadline(time.Now().Add(HangUpLimit))
		own.Go(func() { _ = server.write(kindHangUp, nil) })
		select {
		case <-passed:
		case <-time.After(HangUpLimit):
		}
	}
	why := context.Cause(ctx)
	cancel(nil) // no more input is sent
	_ = conn.SetReadDeadline(time.Now())
	closed := conn.Close()
	own.Wait()
	for range arrived { // drain the queue, so that a blocked writer finds nothing more to write
	}
	switch {
	case why != nil:
		return end.Code, why
	case cut != nil:
		return 0, errors.Join(fmt.Errorf("%w: %w", ErrCut, cut), closed)
	case end.Failed:
		return end.Code, &RemoteError{Text: end.Error}
	}
	return end.Code, nil
}

// readServer reads frames from the server until the command's result arrives, and returns that result.
func readServer(server *peer, output chan<- frame) (end ending, err error) {
	for {
		f, err := readFrame(server.conn)
		switch {
		case errors.Is(err, io.EOF):
			return end, io.ErrUnexpectedEOF
		case err != nil:
		case f.kind == kindOut || f.kind == kindErr:
			err = put(output, f)
		case f.kind == kindTaken:
			err = server.taken()
		case f.kind == kindEnd:
			if err := json.Unmarshal(f.payload, &end); err != nil {
				return ending{}, protocolError("decode the command's exit status: %v", err)
			}
			return end, nil
		default:
			err = protocolError("unexpected frame of kind %d from the server", f.kind)
		}
		if err != nil {
			return end, err
		}
	}
}

// passOn writes the command's output to the caller's streams.
func passOn(fail context.CancelCauseFunc, server *peer, output <-chan frame, s harness.Streams) {
	failed := false
	for f := range output {
		to := s.Out
		if f.kind == kindErr {
			to = s.Err
		}
		if to != nil && !failed {
			err := crew.Surely(func() error { _, err := to.Write(f.payload); return err })
			if err != nil {
				failed = true
				fail(fmt.Errorf("write the output: %w", err))
			}
		}
		f.release()
		server.took()
	}
}

// sendInput sends the command's input.
func sendInput(ctx context.Context, fail context.CancelCauseFunc, server *peer, in io.Reader) {
	if in == nil {
		_ = server.write(kindInput, nil)
		return
	}
	buf := make([]byte, maxPayload)
	for {
		n := 0
		var err error
		if crash := crew.Caught(func() { n, err = in.Read(buf) }); crash != nil {
			n = 0
			err = crash
		}
		if _, refused := server.send(ctx, kindInput, buf[:n]); refused != nil {
			return // the command has ended, or the connection has
		}
		switch {
		case errors.Is(err, io.EOF):
			_ = server.write(kindInput, nil)
			return
		case err != nil:
			fail(fmt.Errorf("read the input: %w", err))
			return
		case ctx.Err() != nil:
			return
		}
		if n == len(buf) && len(buf) < batch*maxPayload { // most inputs are small, but this one is not
			buf = make([]byte, batch*maxPayload)
		}
	}
}
