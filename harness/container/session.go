//go:build linux

package container

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// maxComplaint is how many bytes of error output are kept.
const maxComplaint = 4 << 10

// session is a connection to a host's agent, through a docker exec process that relays to the agent's socket.
type session struct {
	conn client.HijackedResponse
	out  *io.PipeReader
	over chan struct{} // closed when nothing is copied any more
}

func attach(ctx context.Context, api *client.Client, container string, relay []string) (*session, error) {
	exec, err := api.ExecCreate(ctx, container, client.ExecCreateOptions{
		User: "0:0", AttachStdin: true, AttachStdout: true, AttachStderr: true,
		Cmd: relay,
	})
	if err != nil {
		return nil, fmt.Errorf("attach to the host's agent: %w", err)
	}
	stream, err := api.ExecAttach(ctx, exec.ID, client.ExecAttachOptions{})
	if err != nil {
		return nil, fmt.Errorf("attach to the host's agent: %w", err)
	}
	return newSession(stream.HijackedResponse), nil
}

func newSession(conn client.HijackedResponse) *session {
	out, in := io.Pipe()
	s := &session{conn: conn, out: out, over: make(chan struct{})}
	go func() {
		defer close(s.over)
		_ = in.CloseWithError(crew.Surely(func() error { return relay(in, conn.Reader) })) // nil means io.EOF
	}()
	return s
}

// relay demultiplexes the exec's output. It copies standard output, which comes from the agent, and returns any standard error
// text as an error.
func relay(to io.Writer, from io.Reader) error {
	var complaint bounded
	_, err := stdcopy.StdCopy(to, &complaint, from)
	if text := strings.TrimSpace(complaint.String()); text != "" {
		err = errors.Join(err, fmt.Errorf("the relay to the agent reported: %s", text))
	}
	return err
}

func (s *session) Read(p []byte) (int, error)  { return s.out.Read(p) }
func (s *session) Write(p []byte) (int, error) { return s.conn.Conn.Write(p) }

// Close stops the relay process. The agent and etcd keep running.
func (s *session) Close() error {
	err := errors.Join(s.conn.Conn.Close(), s.out.Close())
	<-s.over
	return err
}

// bounded keeps the beginning of what is written to it.
type bounded struct{ bytes.Buffer }

func (b *bounded) Write(p []byte) (int, error) {
	b.Buffer.Write(p[:min(len(p), maxComplaint-b.Len())])
	return len(p), nil
}
