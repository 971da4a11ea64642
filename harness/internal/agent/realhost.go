package agent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// realHost implements realhost.Host.
type realHost struct{ *Host }

func (h realHost) StartEtcd(ctx context.Context) error {
	_, err := h.ask(ctx, "start etcd on", request{Verb: verbStartEtcd}, harness.Streams{})
	return err
}

func (h realHost) StopEtcd(ctx context.Context) error {
	_, err := h.ask(ctx, "stop etcd on", request{Verb: verbStopEtcd}, harness.Streams{})
	return err
}

// ForgetStarts resets the counts of etcd's starts and exits.
func (h realHost) ForgetStarts(ctx context.Context) error {
	_, err := h.ask(ctx, "reset the count of starts on", request{Verb: verbForgetStarts}, harness.Streams{})
	return err
}

func (h realHost) EtcdRuns() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.latest.State.PID != 0
}

func (h realHost) HandleCalls(handle func(net.Conn)) { h.calls.Store(&handle) }

// acceptCalls passes on the streams that the agent opens, until the session ends.
func (h *Host) acceptCalls(l *link) {
	for {
		call, err := l.mux.AcceptStream()
		if err != nil {
			return
		}
		if handle := h.calls.Load(); handle != nil && *handle != nil {
			go h.runCallback(func() { (*handle)(call) })
		} else {
			_ = call.Close()
		}
	}
}

// Dial connects to a TCP address on the host, through its agent. ctx applies only to establishing the connection.
func (h *Host) Dial(ctx context.Context, address string) (net.Conn, error) {
	doing := "connect to " + address + " on"
	l, why := h.session()
	if l == nil {
		return nil, h.wrap(doing, why)
	}
	conn, err := l.open(request{Verb: verbDial, Address: address})
	if err != nil {
		return nil, h.wrap(doing, h.whyNoReply(l))
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetReadDeadline(time.Now()) })
	refusal, err := bufio.NewReaderSize(oneByte{conn}, 16).ReadString('\n')
	switch {
	case !stop():
		err = context.Cause(ctx)
	case err != nil:
		err = h.whyNoReply(l)
	case refusal != "\n":
		err = errors.New(strings.TrimSpace(refusal))
	default:
		return conn, nil
	}
	_ = conn.Close()
	return nil, h.wrap(doing, err)
}

// The texts of the event by which an agent reports that its host has shut down.
const (
	reboots   = "it reboots"
	shutsDown = "it was shut down"
)

// rebootLimit bounds a reboot that a host began by itself.
const rebootLimit = 2 * time.Minute

// finishShutdown cuts the power of a host that has shut down, and powers it on again if it reboots.
func (h *Host) finishShutdown(l *link, event harness.HostEvent) {
	ctx, cancel := context.WithTimeout(context.Background(), rebootLimit)
	defer cancel()
	h.switching.Lock()
	defer h.switching.Unlock()
	if now, _ := h.session(); now != l {
		return // somebody else cut the power first
	}
	err := h.end(ctx, "power off", h.power.PowerOff, harness.ErrHostOff, event)
	if err == nil && event.Text == reboots {
		err = h.powerOn(ctx)
	}
	if err != nil {
		err = fmt.Errorf("%w: %w", harness.ErrAgentLost, err)
		forget(h.detach(err))
		h.emitEvent(harness.HostEvent{Kind: harness.AgentLost, Text: err.Error()})
	}
}
