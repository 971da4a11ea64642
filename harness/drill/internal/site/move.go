package site

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/port"
	"github.com/etcd-firedrill/firedrill/harness/internal/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
)

// Move powers hosts off, and on again at new addresses. fault.ChangeAddresses calls it.
func (s strike) Move(ctx context.Context, hosts []harness.Host) error {
	hs, reached := s.site.Hosts, hosts[0].ClientAddress()
	peerURL, _ := hs.URLs(hosts[0].Name())
	if err := errors.Join(parallel.Map(hosts, func(h harness.Host) error { return h.PowerOff(ctx) })...); err != nil {
		return err
	}
	for _, h := range hosts {
		if err := hs.move(ctx, h); err != nil {
			return err
		}
	}
	if err := errors.Join(parallel.Map(hosts, func(h harness.Host) error { return h.PowerOn(ctx) })...); err != nil {
		return err
	}
	if now, _ := hs.URLs(hosts[0].Name()); now == peerURL {
		hs.recorder.Say(harness.WarningEvent, "", "the members find each other by name, so the cluster may come back without any recovery")
	}
	switch {
	case hs.cluster.Layout != nil:
		return hs.followNames(ctx, hosts)
	case hosts[0].ClientAddress() == reached:
		return s.site.strandClients()
	}
	return nil
}

// move gives a host that is off a new address.
func (hs *Hosts) move(ctx context.Context, h harness.Host) error {
	rack, ok := hs.rack.(interface {
		Move(ctx context.Context, host string) error
	})
	if !ok {
		return errors.New("the hosts of this runtime cannot change their addresses")
	}
	former := h.PeerAddress()
	if err := rack.Move(ctx, h.Name()); err != nil {
		return err
	}
	hs.noteAddresses(h)
	hs.mu.Lock()
	hs.moves[h.Name()] = addressChange{former, h.PeerAddress()}
	hs.mu.Unlock()
	hs.recorder.SayRoutine(harness.HostLine, h.Name(), "its address was %s, and is %s", former, h.PeerAddress())
	return nil
}

// addressChange is a host's address before and after a move.
type addressChange struct{ from, to string }

// moved returns the move of a host, or the zero value.
func (hs *Hosts) moved(host string) addressChange {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.moves[host]
}

// strandClients points the clients at a closed port until the recovery announces the new endpoints. Otherwise they would
// still reach each container, because its published port does not change with its address.
func (s *Site) strandClients() error {
	clients, _ := s.users()
	if clients == nil {
		return nil
	}
	dead, err := port.Reserve()
	if err != nil {
		return err
	}
	s.Hosts.mu.Lock()
	s.Hosts.background = append(s.Hosts.background, func() { _ = dead.Release() })
	s.Hosts.mu.Unlock()
	return clients.Announce([]string{net.JoinHostPort("127.0.0.1", strconv.Itoa(dead.Number))})
}

// followNames lets the names of real hosts lead to their new addresses, as DNS would, and waits until ssh answers there.
func (hs *Hosts) followNames(ctx context.Context, hosts []harness.Host) error {
	workstation, err := hs.Workstation(ctx)
	if err != nil {
		return err
	}
	edit := "sed -i"
	for _, h := range hosts {
		change := hs.moved(h.Name())
		edit += fmt.Sprintf(" -e 's/^%s /%s /'", regexp.QuoteMeta(change.from), change.to)
	}
	if err := supervisor.Run(ctx, workstation, edit+" /etc/hosts"); err != nil {
		return err
	}
	return errors.Join(parallel.Map(hosts, func(h harness.Host) error {
		return errors.Join(supervisor.Run(ctx, h, edit+" /etc/hosts"), awaitSSH(ctx, h))
	})...)
}

// awaitSSH waits until a real host's sshd listens at the host's address.
func awaitSSH(ctx context.Context, h harness.Host) error {
	address := net.JoinHostPort(h.PeerAddress(), "22")
	return wait.Until(ctx, wait.Often, "sshd on "+h.Name()+" listens at "+address, func(ctx context.Context) (bool, string) {
		conn, err := h.(Dialer).Dial(ctx, address)
		if err != nil {
			return false, err.Error()
		}
		_ = conn.Close() // it has answered
		return true, ""
	})
}
