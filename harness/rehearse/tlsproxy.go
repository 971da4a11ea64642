package rehearse

import (
	"context"
	"crypto/tls"
	"io"
	"net"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// This file lets clients without TLS reach an etcd that requires a client certificate. It carries gRPC as well as
// HTTP/1.1, which etcd's JSON gateway, /health and /metrics use.

// http2Preface is how a client begins an HTTP/2 connection (RFC 9113, section 3.4). No HTTP/1.1 request begins like this.
const http2Preface = "PRI "

// tlsProxy forwards the connections of one listener to one server.
type tlsProxy struct {
	listener net.Listener
	server   string
	config   *tls.Config
	stop     context.CancelFunc
	work     crew.Crew
}

// startTLSProxy forwards the listener's connections to a server, given as host:port, until Close is called.
func startTLSProxy(listener net.Listener, server string, config *tls.Config) *tlsProxy {
	ctx, stop := context.WithCancel(context.Background())
	p := &tlsProxy{listener: listener, server: server, config: config, stop: stop}
	p.work.Go(func() { p.accept(ctx) })
	return p
}

// Address returns the listener's host:port.
func (p *tlsProxy) Address() string { return p.listener.Addr().String() }

// Close closes the listener and all connections.
func (p *tlsProxy) Close() {
	_ = p.listener.Close() // it fails only if it is closed already
	p.stop()
	p.work.Wait()
}

func (p *tlsProxy) accept(ctx context.Context) {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}
		p.work.Go(func() { p.forward(ctx, client) })
	}
}

// forward serves one client. After an error it closes the connection, which is how the client learns of the error.
func (p *tlsProxy) forward(ctx context.Context, client net.Conn) {
	defer client.Close()
	defer context.AfterFunc(ctx, func() { _ = client.Close() })()

	head := make([]byte, len(http2Preface))
	if _, err := io.ReadFull(client, head); err != nil {
		return
	}

	// With TLS, the handshake chooses the protocol.
	config := p.config.Clone()
	config.NextProtos = []string{"http/1.1"}
	if string(head) == http2Preface {
		config.NextProtos = []string{"h2"}
	}
	dialer := tls.Dialer{Config: config}
	server, err := dialer.DialContext(ctx, "tcp", p.server)
	if err != nil {
		return
	}
	defer server.Close()
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()

	if _, err := server.Write(head); err != nil {
		return
	}
	realhost.Join(client, server)
}
