package pods

import (
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/hashicorp/yamux"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// forward tunnels connections from a local port to a host's etcd through a single exec in the host's pod. Kubernetes port
// forwarding cannot be used, because it connects to the pod's loopback address, where a drill's etcd does not listen.
type forward struct {
	listener net.Listener
	mux      *yamux.Session
	closed   atomic.Bool
	work     crew.Crew
}

// forward starts forwarding the local address ours to the address theirs in the pod. lost is called if the tunnel breaks.
func (c *cluster) forward(pod, ours, theirs string, lost func()) (*forward, error) {
	listener, err := net.Listen("tcp", ours)
	if err != nil {
		return nil, hint.Add(err, "another program listens on this host's port: find it with ss -ltnp, and stop it")
	}
	mux, err := yamux.Client(c.open(pod, "forward", theirs), muxConfig())
	if err != nil {
		return nil, err
	}
	f := &forward{listener: listener, mux: mux}
	f.work.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			f.work.Go(func() { f.carry(conn) })
		}
	})
	f.work.Go(func() {
		<-mux.CloseChan()
		if !f.closed.Load() {
			lost()
		}
	})
	return f, nil
}

func (f *forward) carry(conn net.Conn) {
	stream, err := f.mux.Open()
	if err != nil {
		_ = conn.Close()
		return
	}
	join(conn, stream)
}

func (f *forward) close() {
	f.closed.Store(true)
	_ = f.listener.Close()
	_ = f.mux.Close()
	f.work.Wait()
}

// join copies between two connections, and closes both when either ends.
func join(a, b io.ReadWriteCloser) {
	var both crew.Crew
	for _, way := range [][2]io.ReadWriteCloser{{a, b}, {b, a}} {
		both.Go(func() {
			_, _ = io.Copy(way[0], way[1])
			_ = a.Close()
			_ = b.Close()
		})
	}
	both.Wait()
}

// muxConfig returns the yamux settings for both ends. Timeouts are effectively disabled, so that an overloaded machine is not
// mistaken for a lost connection.
func muxConfig() *yamux.Config {
	config := yamux.DefaultConfig()
	config.EnableKeepAlive = false
	config.ConnectionWriteTimeout = time.Hour
	config.StreamOpenTimeout = 0
	config.LogOutput = io.Discard
	return config
}
