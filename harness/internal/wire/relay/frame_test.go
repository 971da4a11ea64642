package relay

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
)

// encode is a frame as it goes over the connection.
func encode(k kind, payload string) []byte {
	text := binary.BigEndian.AppendUint32([]byte{byte(k)}, uint32(len(payload)))
	return append(text, payload...)
}

// far returns a connection whose other end sends these bytes, closes, and reads everything.
func far(t *testing.T, text []byte) net.Conn {
	near, far := net.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		go func() { _, _ = far.Write(text); _ = far.Close() }()
		_, _ = io.Copy(io.Discard, far)
	}()
	t.Cleanup(func() { _ = near.Close(); <-done })
	return near
}

// Whatever comes, either side ends, and no input that was not ended passes for whole.
func FuzzServe(f *testing.F) {
	f.Add(append(encode(kindInput, "in"), encode(kindInput, "")...))
	f.Add(append(encode(kindTaken, ""), encode(kindHangUp, "")...))
	f.Add(encode(kindOut, "what only a server says"))
	f.Fuzz(func(t *testing.T, text []byte) {
		ended := bytes.Contains(text, encode(kindInput, ""))
		_ = Serve(t.Context(), far(t, text), func(ctx context.Context, s harness.Streams) (int, error) {
			got, err := io.ReadAll(s.In)
			if err == nil && !ended {
				t.Errorf("%d bytes of input pass for whole", len(got))
			}
			_, _ = s.Out.Write(got)
			<-ctx.Done()
			return 0, nil
		})
	})
}

func FuzzCall(f *testing.F) {
	f.Add(append(encode(kindOut, "out"), encode(kindEnd, `{"code":3}`)...))
	f.Add(append(encode(kindTaken, ""), encode(kindErr, "err")...))
	f.Add(encode(kindEnd, `{"code":`))
	f.Add(encode(kindInput, "what only a caller says"))
	f.Fuzz(func(t *testing.T, text []byte) {
		var out clip.Clip
		in := strings.NewReader("some input")
		_, err := Call(t.Context(), far(t, text), harness.Streams{In: in, Out: &out, Err: &out})
		if err == nil && !bytes.Contains(text, []byte{byte(kindEnd)}) {
			t.Error("it ended without an end")
		}
		if kept, _ := out.Kept(); len(kept) > len(text) {
			t.Errorf("%d bytes come out of %d", len(kept), len(text))
		}
	})
}

// What breaks the rules is not a command: the one at the other end is ended, and its
// caller gets an error.
func TestBrokenRules(t *testing.T) {
	flood := func(k kind) []byte { return bytes.Repeat(encode(k, "x"), 2*window) }
	for name, c := range map[string]struct {
		text []byte
		want string
	}{
		"noise":                    {[]byte("GET / HTTP/1.1\r\n"), "a frame declares"},
		"a server's frame":         {encode(kindOut, "x"), fmt.Sprintf("unexpected frame of kind %d from the client", kindOut)},
		"more than fits":           {flood(kindInput), "sent more data than the buffer can hold"},
		"more taken out than sent": {encode(kindTaken, ""), "acknowledged more data than was sent"},
		"a frame cut short":        {encode(kindInput, "xyz")[:7], io.ErrUnexpectedEOF.Error()},
	} {
		t.Run("served "+name, func(t *testing.T) {
			var why error
			_ = Serve(within(t), far(t, c.text), func(ctx context.Context, _ harness.Streams) (int, error) {
				<-ctx.Done()
				why = context.Cause(ctx)
				return 0, nil
			})
			if !errors.Is(why, ErrCut) || !strings.Contains(why.Error(), c.want) {
				t.Errorf("the command ends because of %v, want %q", why, c.want)
			}
		})
	}
	for name, c := range map[string]struct {
		text []byte
		want string
	}{
		"nothing":           {nil, io.ErrUnexpectedEOF.Error()},
		"noise":             {[]byte("HTTP/1.1 400 Bad Request\r\n"), "a frame declares"},
		"a caller's frame":  {encode(kindInput, "x"), fmt.Sprintf("unexpected frame of kind %d from the server", kindInput)},
		"more than fits":    {flood(kindErr), "sent more data than the buffer can hold"},
		"no JSON":           {encode(kindEnd, "{"), "decode the command's exit status"},
		"a frame cut short": {encode(kindOut, "xyz")[:7], io.ErrUnexpectedEOF.Error()},
	} {
		t.Run("called "+name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				gate := make(chan struct{})
				slow := writerFunc(func(p []byte) (int, error) { <-gate; return len(p), nil })
				time.AfterFunc(time.Second, func() { close(gate) }) // that is, when all has come
				_, err := Call(t.Context(), far(t, c.text), harness.Streams{Out: slow, Err: slow})
				if !errors.Is(err, ErrCut) || !strings.Contains(err.Error(), c.want) {
					t.Errorf("it ends with %v, want %q", err, c.want)
				}
			})
		})
	}
}
