package site

import (
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
)

// NoteLost ends the drill if an error says that a host's agent is lost. It is for places that
// take any other error for something seen.
func (hs *Hosts) NoteLost(h harness.Host, err error) {
	if errors.Is(err, harness.ErrAgentLost) {
		hs.recorder.Broke(h.Name(), err)
	}
}

// hostEvent records what happens on a host by itself. It runs in a goroutine of the host's.
func (hs *Hosts) hostEvent(e harness.HostEvent) {
	if err := crew.Caught(func() { hs.note(e) }); err != nil {
		hs.recorder.Broke(e.Host, fmt.Errorf("the event recorder for %s panicked: %w", e.Host, err))
		panic(err) // after the drill only the host can report it
	}
}

func (hs *Hosts) note(e harness.HostEvent) {
	at := hs.recorder.Now()
	hs.recorder.WithholdExit(e.Exit)
	switch {
	case e.Kind == harness.EtcdBackOff: // the exit was told, and the next start will be
	case e.Kind == harness.ManifestUnimitated: // the result names those that matter
	case hs.over.Load(): // what ends now is no failure
	default:
		hs.recorder.SayEvent(lineOf(e))
	}
	switch e.Kind {
	case harness.AgentLost:
		hs.recorder.Broke(e.Host, fmt.Errorf("%w: on %s", harness.ErrAgentLost, e.Host))
	case harness.EtcdStarted, harness.EtcdExited, harness.HostUnpowered, harness.HostDestroyed:
		hs.keyring.DropToken(hs.Reached(e.Host))
	case harness.HostPowered:
		if l, err := hs.recorder.Log(e.Host); err == nil {
			l.CameUp()
		}
	}
	hs.recorder.AddHostEvent(e, at)
	for _, listen := range hs.Listeners {
		listen(e)
	}
}

// lineOf returns a host's event for the timeline.
func lineOf(e harness.HostEvent) harness.Event {
	crash := e.Exit != nil && e.Exit.Code > 0
	return harness.Event{Kind: harness.HostLine, Host: e.Host, Text: told(e), Crash: crash, Routine: !crash && e.Kind != harness.ManifestBad}
}

// told returns an event as a person reads it.
func told(e harness.HostEvent) string {
	what := map[harness.HostEventKind]string{
		harness.EtcdStarted: "etcd started", harness.EtcdExited: "etcd",
		harness.ManifestBad: "the manifest cannot be run", harness.HostPowered: "host powered on", harness.HostUnpowered: "host powered off",
		harness.HostDestroyed: "host and its disk destroyed", harness.AgentLost: "lost the connection to the host's agent",
		harness.EtcdUnobserved: "unobserved etcd",
	}[e.Kind]
	switch {
	case what == "":
		what = string(e.Kind)
	case e.Kind == harness.EtcdExited:
		what += " " // "etcd exited with status 0"
	case e.Text != "":
		what += ": "
	}
	return what + e.Text
}
