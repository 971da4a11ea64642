//go:build linux

package container

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// forwarder proxies connections from a loopback port to a host's etcd through the agent, because the engine does not publish
// ports on an isolated network. It behaves like a published port: connections are refused while the host is off, and closed at
// once while etcd is down.
type forwarder struct {
	ownUserOnly bool // close the connections of other users

	host     atomic.Pointer[dialer] // nil: its agent has not answered yet
	refusals atomic.Int64           // counts the connections that etcd has refused
	down     atomic.Bool            // the last connection attempt failed
	dialling sync.Mutex             // held by the one client that tries while etcd is down
}

// dialer is the part of a realhost.Host that a forwarder uses.
type dialer interface {
	Dial(ctx context.Context, address string) (net.Conn, error)
	EtcdRuns() bool
}

// connect sets the host to which connections are forwarded.
func (f *forwarder) connect(host dialer) { f.host.Store(&host) }

// listen forwards connections from an address of this machine to an address on the host. stop closes the listener and
// all connections.
func (f *forwarder) listen(ctx context.Context, from, to string) (stop func(), err error) {
	listener, err := net.Listen("tcp", from)
	if err != nil {
		return nil, err
	}
	if f.ownUserOnly {
		listener = port.Restrict(listener)
	}

	serving, cancel := context.WithCancel(context.WithoutCancel(ctx))
	go realhost.Serve(listener, func(client net.Conn) {
		if conn := f.dial(serving, to); conn != nil {
			defer context.AfterFunc(serving, func() { _ = client.Close() })()
			realhost.Join(client, conn)
		}
	})
	return func() {
		cancel()
		_ = listener.Close() // it fails only if it is closed already
	}, nil
}

// redialPause is the least time between two attempts to reach an etcd that is down.
const redialPause = 20 * time.Millisecond

// dial connects to etcd, or returns nil. While etcd is down, clients retry every few milliseconds, which would overload the
// host. Only one attempt is therefore made at a time, and if it fails, all waiting callers fail too.
func (f *forwarder) dial(ctx context.Context, to string) net.Conn {
	if before := f.refusals.Load(); f.down.Load() {
		f.dialling.Lock()
		defer f.dialling.Unlock()
		if f.refusals.Load() != before {
			return nil
		}
	}
	if host := f.host.Load(); host != nil {
		if etcd, err := (*host).Dial(ctx, to); err == nil {
			f.down.Store(false)
			return etcd
		}
	}
	f.down.Store(true)
	f.pauseDialling(ctx)
	f.refusals.Add(1)
	return nil
}

// maxRedialPauses bounds a pause, because a program that the agent does not know may listen at etcd's port.
const maxRedialPauses = 5

// pauseDialling waits for redialPause, or longer while no etcd process is running. The longer wait does not inflate the
// measured outage, because etcd's start is reported before etcd listens.
func (f *forwarder) pauseDialling(ctx context.Context) {
	for range maxRedialPauses {
		_ = wait.For(ctx, redialPause)
		if host := f.host.Load(); host == nil || (*host).EtcdRuns() {
			return
		}
	}
}

// forwardingSession is an agent's session that stops its forwarder when it is closed.
type forwardingSession struct {
	io.Reader
	io.WriteCloser
	stopForwarding func()
}

func (s forwardingSession) Close() error {
	s.stopForwarding()
	return s.WriteCloser.Close()
}

// abortBoot closes a session and powers the machine off, even if ctx is done. It returns the given error, joined with any
// cleanup errors.
func (m *machine) abortBoot(ctx context.Context, session io.Closer, why error) error {
	off, cancel := cleanupContext(ctx)
	defer cancel()
	return errors.Join(why, session.Close(), m.PowerOff(off))
}
