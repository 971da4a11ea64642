package pods

import (
	"context"
	"errors"
	"io"
	"net"
	"strconv"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// machine powers a pod-based host on and off, and provides its addresses. It implements agent.Power.
type machine struct {
	rack  *rack
	host  string
	place *place

	mu      sync.Mutex
	forward *forward // nil if the host is off, or if the pod is reachable directly
	gone    bool
}

func (m *machine) PeerAddress() string { return m.place.address }

func (m *machine) ClientAddress() string {
	if m.place.port == nil {
		return m.etcd()
	}
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(m.place.port.Number))
}

// etcd is where the host's etcd listens in the cluster.
func (m *machine) etcd() string {
	return net.JoinHostPort(m.place.address, strconv.Itoa(harness.ClientPort))
}

// PowerOn starts the agent in the pod.
func (m *machine) PowerOn(context.Context) (io.ReadWriteCloser, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil, harness.ErrHostGone
	}
	session := m.rack.cluster.open(m.place.pod, "on", m.host)
	if m.place.port == nil {
		return session, nil
	}
	var err error
	// If the tunnel breaks, close the agent's session too, so that the failure is not blamed on etcd.
	lost := func() { _ = session.Close() }
	if m.forward, err = m.rack.cluster.forward(m.place.pod, m.ClientAddress(), m.etcd(), lost); err != nil {
		return nil, errors.Join(err, session.Close())
	}
	return session, nil
}

// PowerOff kills all that runs on the host at once and returns when it is gone.
func (m *machine) PowerOff(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return harness.ErrHostGone
	}
	return m.end(ctx, "off")
}

// end closes the tunnel and runs "off" or "wipe" in the pod, which kills the host's processes.
func (m *machine) end(ctx context.Context, command string) error {
	if m.forward != nil {
		m.forward.close()
		m.forward = nil
	}
	return m.rack.cluster.exec(ctx, m.place.pod, nil, nil, command)
}

// Destroy empties the disk, unless the drill is over. The pod stays, so that a new host with this name gets the same address.
func (m *machine) Destroy(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil
	}
	if m.rack.closing.Load() {
		_ = m.end(ctx, "off") // the pod is deleted next, if it is there at all
	} else if err := m.end(ctx, "wipe"); err != nil {
		return err
	}
	m.gone = true
	return nil
}
