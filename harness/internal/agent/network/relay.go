package network

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/linkfault"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Relay is a TCP proxy that applies network faults to one host's incoming connections.
type Relay struct {
	// Sender returns the address of the host that opened a connection. For a client it may return any address that is not a
	// host's. It is called only while faults are active. An error closes the connection.
	Sender func(net.Conn) (string, error)

	faults atomic.Pointer[hostFaults]
}

type hostFaults struct {
	Faults
	address string
}

// Set replaces the active faults, which also affect open connections. address identifies the host on which the relay runs.
func (r *Relay) Set(address string, f Faults) { r.faults.Store(&hostFaults{f, address}) }

// Forward listens at from and proxies connections to the address to, until the returned listener is closed. A connection lasts
// until either side closes it.
func (r *Relay) Forward(from, to string) (io.Closer, error) {
	listener, err := net.Listen("tcp", from)
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			outer, err := listener.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err == nil {
				go r.serve(outer, to)
			}
		}
	}()
	return listener, nil
}

const (
	// connectTimeout is how long a new connection waits for a link that is cut. On a real network it would never have been
	// established, so what was sent on it must not arrive minutes later.
	connectTimeout = 5 * time.Second
	// linkPoll is how often a blocked connection checks whether its link has been restored.
	linkPoll = 20 * time.Millisecond
	// window is how many segments of at most segmentSize are under way in one direction.
	window, segmentSize = 256, 32 << 10
)

// inner dials etcd from 127.0.0.1. etcd checks a peer's address against the peer's certificate, and every host's certificate
// includes 127.0.0.1.
var inner = net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}

func (r *Relay) serve(outer net.Conn, to string) {
	ctx, end := context.WithCancel(context.Background())
	defer end()
	defer outer.Close()
	sender := sync.OnceValues(func() (string, error) { return r.Sender(outer) })
	in := direction{r, sender, true}
	out := direction{r, sender, false}
	if wait.Within(ctx, connectTimeout, in.awaitOpen) != nil {
		return
	}
	etcd, err := inner.DialContext(ctx, "tcp", to)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() {
		_ = outer.Close()
		_ = etcd.Close()
	})
	go func() {
		defer end()
		in.copy(ctx, etcd, outer)
	}()
	out.copy(ctx, outer, etcd)
}

// direction is one half of a connection.
type direction struct {
	relay   *Relay
	sender  func() (string, error)
	inbound bool
}

func (d direction) link() (linkfault.Link, error) {
	f := d.relay.faults.Load()
	if f == nil || f.none() {
		return nil, nil
	}
	other, err := d.sender()
	if d.inbound {
		return linkfault.Faults(f.Faults).Between(other, f.address), err
	}
	return linkfault.Faults(f.Faults).Between(f.address, other), err
}

func (d direction) awaitOpen(ctx context.Context) error {
	return wait.UntilOr(ctx, linkPoll, "the link is not cut", func(context.Context) (bool, string, error) {
		l, err := d.link()
		return !l.IsCut(time.Now()), "", err
	})
}

// segment is a chunk of data in transit. The last segment is empty, so that faults also delay the closing of the connection.
type segment struct {
	data []byte
	due  time.Time
}

// copy passes data on until either end is closed. It reads ahead, so that a delay does not limit the throughput.
func (d direction) copy(ctx context.Context, to io.Writer, from io.Reader) {
	segments := make(chan segment, window)
	go d.read(ctx, from, segments)
	for s := range segments {
		if pause := time.Until(s.due); pause > 0 {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
				return
			}
		}
		if d.awaitOpen(ctx) != nil {
			return
		}
		if _, err := to.Write(s.data); err != nil {
			return
		}
	}
}

func (d direction) read(ctx context.Context, from io.Reader, segments chan<- segment) {
	defer close(segments)
	buffer := make([]byte, segmentSize)
	for {
		n, err := from.Read(buffer)
		l, _ := d.link() // copy gets the same error
		select {
		case segments <- segment{bytes.Clone(buffer[:n]), time.Now().Add(latency(l))}:
		case <-ctx.Done():
			return
		}
		if err != nil {
			return
		}
	}
}
