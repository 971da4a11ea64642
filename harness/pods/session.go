package pods

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// exec runs a subcommand of Main in a pod and waits for it. It uses /proc/1/exe, which works even if the firedrill binary was
// deleted.
func (c *cluster) exec(ctx context.Context, pod string, in io.Reader, out io.Writer, command ...string) error {
	var complaint bounded
	err := c.stream(ctx, pod, "exec",
		&corev1.PodExecOptions{Container: hostContainer, Command: append([]string{"/proc/1/exe", mainWord}, command...), Stdin: in != nil, Stdout: out != nil, Stderr: true},
		remotecommand.StreamOptions{Stdin: in, Stdout: out, Stderr: &complaint})
	if err != nil && ctx.Err() == nil {
		err = fmt.Errorf("run %q in the pod %s: %w: %s", command, pod, err, bytes.TrimSpace(complaint.Bytes()))
	}
	return err
}

// stream connects streams to a subresource of a pod, exec or attach, until either side ends.
func (c *cluster) stream(ctx context.Context, pod, subresource string, options runtime.Object, s remotecommand.StreamOptions) error {
	at := c.api.core.Post().Resource("pods").Namespace(c.namespace).Name(pod).SubResource(subresource).
		VersionedParams(options, c.api.parameters).URL()
	// Try WebSocket and fall back to SPDY, as kubectl does, because a proxy may support only one of them.
	old, err := remotecommand.NewSPDYExecutor(c.config, "POST", at)
	if err != nil {
		return err
	}
	current, err := remotecommand.NewWebSocketExecutor(c.config, "GET", at.String())
	if err != nil {
		return err
	}
	either, err := remotecommand.NewFallbackExecutor(current, old, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return err
	}
	return either.StreamWithContext(ctx, s)
}

// session is the streams of a command that runs in a pod.
type session struct {
	in   *io.PipeWriter
	out  *io.PipeReader
	stop context.CancelFunc
	over chan struct{}
}

// open starts a command in a pod. When the command cannot be run, or ends, a read returns why.
func (c *cluster) open(pod string, command ...string) *session {
	ctx, stop := context.WithCancel(context.Background())
	theirIn, in := io.Pipe()
	out, theirOut := io.Pipe()
	s := &session{in: in, out: out, stop: stop, over: make(chan struct{})}
	go func() {
		defer close(s.over)
		err := crew.Surely(func() error { return c.exec(ctx, pod, theirIn, theirOut, command...) })
		_ = theirOut.CloseWithError(err) // nil means io.EOF
		_ = theirIn.Close()
	}()
	return s
}

func (s *session) Read(p []byte) (int, error)  { return s.out.Read(p) }
func (s *session) Write(p []byte) (int, error) { return s.in.Write(p) }

// Close closes the streams. Processes that the command started keep running.
func (s *session) Close() error {
	s.stop()
	err := errors.Join(s.in.Close(), s.out.Close())
	<-s.over
	return err
}

// maxErrorOutput is how many bytes of a command's error output are kept.
const maxErrorOutput = 4 << 10

// bounded keeps the beginning of what is written to it.
type bounded struct{ bytes.Buffer }

func (b *bounded) Write(p []byte) (int, error) {
	b.Buffer.Write(p[:min(len(p), maxErrorOutput-b.Len())])
	return len(p), nil
}
