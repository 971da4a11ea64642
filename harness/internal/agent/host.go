package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// errReleased is returned by the methods of a Host after Close.
var errReleased = errors.New("the connection to the host was closed")

// Host is the harness's handle to one machine, from creation to destruction. A runtime provides power control and addresses;
// all other operations go through the machine's agent. Host implements harness.Host and is safe for concurrent use.
//
// Power operations are serialized. Errors wrap harness.ErrHostOff while the host is off, and harness.ErrHostGone once it is
// destroyed. If the session ends unexpectedly, they wrap harness.ErrAgentLost until the host is power-cycled.
type Host struct {
	spec      harness.HostSpec
	power     Power
	fullUntil atomic.Int64                   // Unix time in seconds until which an injected fault explains "no space" errors
	rack      *impairments                   // nil if the host supports no network or disk faults
	calls     atomic.Pointer[func(net.Conn)] // handles connections from the host to the drill; set by HandleCalls

	switching sync.Mutex // held while power changes
	telling   sync.Mutex // held while an event is delivered

	mu      sync.Mutex
	link    *link // nil while disconnected
	down    error // why there is no session
	lost    chan struct{}
	latest  lifecycle.Status
	crash   error         // the first panic of spec.Event or spec.Log
	changed chan struct{} // closed and replaced when latest, link or down change
}

var _ harness.Host = (*Host)(nil)

// NewHost powers a machine on and returns once its agent has responded. spec.Event then receives every event on the host,
// including earlier ones, and spec.Log receives etcd's log. If NewHost fails, it powers the machine off again.
func NewHost(ctx context.Context, spec harness.HostSpec, power Power) (*Host, error) {
	h := &Host{spec: spec, power: power, down: harness.ErrHostOff, changed: make(chan struct{})}
	if err := h.PowerOn(ctx); err != nil {
		return nil, err
	}
	if spec.Faultable != (harness.Faultable{}) {
		if err := h.send(ctx, &conditions{Parts: spec.Faultable}); err != nil {
			return nil, errors.Join(err, h.PowerOff(context.WithoutCancel(ctx)))
		}
	}
	if machine, ok := power.(realhost.Power); ok {
		machine.Booted(realHost{h})
	}
	return h, nil
}

// Name is the host's name in its rack.
func (h *Host) Name() string { return h.spec.Name }

// PeerAddress is an IP address by which other hosts of the rack reach this one.
func (h *Host) PeerAddress() string { return h.power.PeerAddress() }

// ClientAddress is host:port by which the harness reaches this host's etcd.
func (h *Host) ClientAddress() string { return h.power.ClientAddress() }

// session returns the link to the agent, or an error if it is not connected.
func (h *Host) session() (*link, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.link, h.down
}

// gone reports whether the host was destroyed.
func (h *Host) gone() bool {
	_, down := h.session()
	return errors.Is(down, harness.ErrHostGone)
}

// PowerOn brings the host up, with the disk and the addresses it had, and
// returns once its agent has answered. It is an error if it is up already.
func (h *Host) PowerOn(ctx context.Context) error {
	h.switching.Lock()
	defer h.switching.Unlock()
	return h.powerOn(ctx)
}

func (h *Host) powerOn(ctx context.Context) error {
	switch l, down := h.session(); {
	case l != nil:
		return h.wrap("power on", errors.New("it is on already"))
	case !errors.Is(down, harness.ErrHostOff):
		return h.wrap("power on", down)
	}
	session, err := h.power.PowerOn(ctx)
	if err != nil {
		return h.wrap("power on", diskspace.FullFromText(err))
	}
	l, err := handshake(ctx, session)
	if err != nil {
		off, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupLimit)
		defer cancel()
		return h.wrap("reach the agent", diskspace.FullFromText(errors.Join(err, h.power.PowerOff(off))))
	}
	lost := make(chan struct{})
	h.set(func() {
		h.link = l
		h.down = nil
		h.latest = lifecycle.Status{}
		h.lost = lost
	})
	h.emitEvent(harness.HostEvent{Kind: harness.HostPowered})
	// These calls fail only if the session has ended, which watchSession reports.
	_ = l.follow(ctx, verbWatch, func(r io.Reader) { h.runCallback(func() { h.readStatus(l, r) }) })
	_ = l.follow(ctx, verbLog, func(r io.Reader) { h.runCallback(func() { h.readLog(r) }) })
	l.pumps.Go(func() { h.acceptCalls(l) })
	go func() {
		defer close(lost)
		h.runCallback(func() { h.watchSession(l) })
	}()
	if h.rack == nil {
		return nil
	}
	if err := h.rack.change(ctx, func() {}); err != nil {
		_ = l.mux.Close() // the agent will not start etcd without conditions, and the drill must not blame etcd for that
		return fmt.Errorf("%w: %w", harness.ErrAgentLost, err)
	}
	return nil
}

// cleanupLimit bounds the powering off of a machine that did not come up.
const cleanupLimit = 10 * time.Second

// watchSession waits for the session's end and reports it if we did not end it.
func (h *Host) watchSession(l *link) {
	<-l.mux.CloseChan()
	l.close()
	unwanted := false
	h.set(func() {
		if h.link == l {
			unwanted = true
			h.link = nil
			h.down = harness.ErrAgentLost
			if h.crash != nil {
				h.down = fmt.Errorf("%w: %w", harness.ErrAgentLost, h.crash)
			}
		}
	})
	if unwanted {
		h.emitEvent(harness.HostEvent{Kind: harness.AgentLost, Text: harness.ErrAgentLost.Error()})
	}
}

// runCallback runs a function that calls spec.Event or writes to spec.Log, and recovers from a panic. Events would be lost after a
// panic, so it then closes the session, and Close returns the panic as an error.
func (h *Host) runCallback(do func()) {
	err := crew.Caught(do)
	if err == nil {
		return
	}
	h.mu.Lock()
	if h.crash == nil {
		h.crash = fmt.Errorf("the event listener for %s panicked: %w", h.spec.Name, err)
	}
	l := h.link
	h.mu.Unlock()
	if l != nil {
		_ = l.mux.Close() // it always succeeds; watchSession reports the lost session
	}
}

func (h *Host) crashed() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.crash
}

// PowerOff simulates a power failure: nothing is flushed. It returns nil if the host is already off.
func (h *Host) PowerOff(ctx context.Context) error {
	h.switching.Lock()
	defer h.switching.Unlock()
	switch _, down := h.session(); {
	case errors.Is(down, harness.ErrHostOff):
		return nil
	case down != nil && !errors.Is(down, harness.ErrAgentLost):
		return h.wrap("power off", down)
	}
	return h.end(ctx, "power off", h.power.PowerOff, harness.ErrHostOff, harness.HostEvent{Kind: harness.HostUnpowered})
}

// Destroy removes the machine and its disk. It returns nil if the host is already destroyed.
func (h *Host) Destroy(ctx context.Context) error {
	h.switching.Lock()
	defer h.switching.Unlock()
	if h.gone() {
		return nil
	}
	return h.end(ctx, "destroy", h.power.Destroy, harness.ErrHostGone, harness.HostEvent{Kind: harness.HostDestroyed})
}

// end powers off or destroys the machine with the given function, and waits for its remaining events and log output.
func (h *Host) end(ctx context.Context, verb string, end func(context.Context) error, state error, event harness.HostEvent) error {
	l, lost := h.detach(harness.ErrHostOff)
	err := end(ctx)
	if err == nil {
		h.set(func() { h.down = state })
		h.drain(ctx, l)
	}
	forget(l, lost)
	if err != nil {
		return h.wrap(verb, diskspace.FullFromText(err))
	}
	h.emitEvent(event)
	return h.crashed()
}

// drainLimit is how long to wait for remaining log output after a power-off.
const drainLimit = time.Second

// drain lets the session end by itself, so that what etcd had logged arrives.
func (h *Host) drain(ctx context.Context, l *link) {
	if l == nil {
		return
	}
	select {
	case <-l.mux.CloseChan():
	case <-time.After(drainLimit):
	case <-ctx.Done():
	}
}

// forget closes a session and waits for the goroutines that serve it.
func forget(l *link, lost <-chan struct{}) {
	if l != nil {
		l.close()
	}
	if lost != nil {
		<-lost
	}
}

// Close closes the session without powering the machine off. A container keeps running for 20 seconds, or longer if its rack
// keeps it. A host of the process runtime exits with its session. Close returns an error only if spec.Event or spec.Log
// panicked.
func (h *Host) Close() error {
	h.switching.Lock()
	defer h.switching.Unlock()
	forget(h.detach(errReleased))
	return h.crashed()
}

// detach takes the link away from the host, whose methods then fail with down. A destroyed host stays destroyed.
func (h *Host) detach(down error) (l *link, lost <-chan struct{}) {
	h.set(func() {
		l = h.link
		lost = h.lost
		h.link = nil
		if !errors.Is(h.down, harness.ErrHostGone) {
			h.down = down
		}
	})
	return l, lost
}

// set changes what mu guards and wakes those who wait for a change.
func (h *Host) set(change func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change()
	h.wake()
}

// wake notifies the goroutines that wait on h.changed. The caller holds mu.
func (h *Host) wake() {
	close(h.changed)
	h.changed = make(chan struct{})
}

// emitEvent calls spec.Event, for one event at a time.
func (h *Host) emitEvent(e harness.HostEvent) {
	if h.spec.Event == nil {
		return
	}
	h.telling.Lock()
	defer h.telling.Unlock()
	e.Host = h.spec.Name
	h.runCallback(func() { h.spec.Event(e) })
}

func (h *Host) readStatus(l *link, r io.Reader) {
	for all := json.NewDecoder(r); ; {
		var n lifecycle.Status
		if err := all.Decode(&n); err != nil {
			return // the session ended, which watchSession reports
		}
		h.storeStatus(n)
		switch {
		case n.Event == nil:
		case n.Event.Kind == harness.HostUnpowered:
			go h.finishShutdown(l, *n.Event) // a direct call would deadlock, because it waits for this goroutine
		default:
			h.emitEvent(*n.Event)
		}
	}
}

// storeStatus stores a status, unless a newer one is known.
func (h *Host) storeStatus(n lifecycle.Status) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n.Number > h.latest.Number {
		h.latest = n
		h.wake()
	}
}

func (h *Host) readLog(r io.Reader) {
	w := h.spec.Log
	if w == nil {
		w = io.Discard
	}
	if _, err := io.Copy(w, r); err == nil {
		return
	}
	// Either the session ended or writing to spec.Log failed. Discard further output, so that the sender does not block.
	_, _ = io.Copy(io.Discard, r)
}

func (h *Host) wrap(verb string, err error) error {
	return fmt.Errorf("%s %s: %w", verb, h.spec.Name, err)
}
