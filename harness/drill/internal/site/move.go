package site

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Move powers hosts off, and on again at new addresses. fault.ChangeAddresses calls it.
func (s strike) Move(ctx context.Context, hosts []harness.Host) error {
	hs := s.site.Hosts
	reached := hosts[0].ClientAddress()
	peerURL, _ := hs.URLs(hosts[0].Name())
	if err := crew.Do(hosts, func(h harness.Host) error { return h.PowerOff(ctx) }); err != nil {
		return err
	}
	for _, h := range hosts {
		if err := hs.move(ctx, h); err != nil {
			return err
		}
	}
	if err := crew.Do(hosts, func(h harness.Host) error { return h.PowerOn(ctx) }); err != nil {
		return err
	}
	if now, _ := hs.URLs(hosts[0].Name()); now == peerURL {
		hs.recorder.Say(harness.WarningEvent, "", "the members find each other by name, so the cluster may come back without any recovery")
	}
	return s.site.Provider.AfterMove(ctx, hosts, reached)
}

// move gives a host that is off a new address.
func (hs *Hosts) move(ctx context.Context, h harness.Host) error {
	rack, ok := hs.rack.(optional.MovingRack)
	if !ok {
		return errors.New("the hosts of this runtime cannot change their addresses")
	}
	former := h.PeerAddress()
	if err := rack.Move(ctx, h.Name()); err != nil {
		return err
	}
	hs.noteAddresses(h)
	hs.mu.Lock()
	hs.moves[h.Name()] = AddressChange{former, h.PeerAddress()}
	hs.mu.Unlock()
	hs.recorder.SayRoutine(harness.HostLine, h.Name(), "the address changed from %s to %s", former, h.PeerAddress())
	return nil
}

// AddressChange is a host's address before and after a move.
type AddressChange struct{ From, To string }

// Moved returns the move of a host, or the zero value.
func (hs *Hosts) Moved(host string) AddressChange {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.moves[host]
}
