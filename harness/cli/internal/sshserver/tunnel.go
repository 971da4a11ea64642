package sshserver

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
)

// The only destination that `ssh -L` may request. It identifies the dashboard (Game.Wall), and is never resolved or dialled.
const (
	wallHost = "wall"
	wallPort = 80
)

// leadsToWall reports whether a channel requests forwarding to the dashboard. See RFC 4254, section 7.2.
func leadsToWall(request ssh.NewChannel) bool {
	var to struct {
		Host       string
		Port       uint32
		OriginHost string
		OriginPort uint32
	}
	if request.ChannelType() != "direct-tcpip" || ssh.Unmarshal(request.ExtraData(), &to) != nil {
		return false
	}
	return to.Host == wallHost && to.Port == wallPort
}

// tunnel passes ssh channels to an HTTP server in this process. It is that server's net.Listener.
type tunnel struct {
	handler http.Handler
	conns   chan net.Conn
	closed  chan struct{}
	closing sync.Once
}

func newTunnel(handler http.Handler) *tunnel {
	return &tunnel{handler: handler, conns: make(chan net.Conn), closed: make(chan struct{})}
}

// idleTimeout closes a tunnel that carries no request.
const idleTimeout = 2 * time.Minute

// serve answers requests until ctx ends.
func (t *tunnel) serve(ctx context.Context) {
	server := &http.Server{Handler: t.handler, ReadHeaderTimeout: idleTimeout, IdleTimeout: idleTimeout, ErrorLog: log.New(io.Discard, "", 0)}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	_ = server.Serve(t) // Accept fails only after Close
}

// carry connects a channel to the server until either side hangs up. The pipe adds the deadlines that net/http needs.
func (t *tunnel) carry(channel ssh.Channel) {
	ours, theirs := net.Pipe()
	select {
	case t.conns <- theirs:
	case <-t.closed:
		return
	}

	pass := func(to io.WriteCloser, from io.Reader) {
		defer to.Close()
		_, _ = io.Copy(to, from) // an error is a hang-up too
	}
	var copying sync.WaitGroup
	copying.Go(func() { pass(ours, channel) })
	pass(channel, ours)
	_ = ours.Close() // it cannot fail
	copying.Wait()
}

func (t *tunnel) Accept() (net.Conn, error) {
	select {
	case conn := <-t.conns:
		return conn, nil
	case <-t.closed:
		return nil, net.ErrClosed
	}
}

func (t *tunnel) Close() error {
	t.closing.Do(func() { close(t.closed) })
	return nil
}

func (*tunnel) Addr() net.Addr { return &net.TCPAddr{Port: wallPort} }
