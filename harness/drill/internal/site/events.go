package site

import (
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// NoteLost aborts the drill if err means that a host's agent is lost. It is for callers that treat all other errors as
// observations.
func (hs *Hosts) NoteLost(h harness.Host, err error) {
	if errors.Is(err, harness.ErrAgentLost) {
		hs.recorder.Broke(h.Name(), err)
	}
}

// hostEvent records an event that a host reports. It is called from the host's goroutine.
func (hs *Hosts) hostEvent(e harness.HostEvent) {
	if err := crew.Caught(func() { hs.note(e) }); err != nil {
		hs.recorder.Broke(e.Host, fmt.Errorf("the event recorder for %s panicked: %w", e.Host, err))
		panic(err) // if the drill is already over, only the host can report the panic
	}
}

func (hs *Hosts) note(e harness.HostEvent) {
	at := hs.recorder.Now()
	hs.recorder.WithholdExit(e.Exit)
	switch {
	case e.Kind == harness.EtcdBackOff: // redundant, because the exit and the next start are shown
	case e.Kind == harness.ManifestUnimitated: // the report lists the relevant ones
	case hs.over.Load(): // exits during the teardown are expected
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
	case harness.KubeletSettingChanged:
		const reason = "the simulated kubelet ignores the change to %s; use --kubernetes"
		hs.recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, e.Text), PreventsPass: true})
	case harness.KubeletSettingMissing: // a real kubelet would do no better, so this does not excuse every failure
		const reason = "a real kubelet may not run without %s; put it back"
		hs.recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, e.Text), Terms: []string{"kubelet.service"}, PreventsPass: true})
	}
	hs.recorder.AddHostEvent(e, at)
	for _, listen := range hs.Listeners {
		listen(e)
	}
}

// lineOf returns a host's event for the timeline.
func lineOf(e harness.HostEvent) harness.Event {
	crash := e.Exit != nil && e.Exit.Code > 0
	return harness.Event{Kind: harness.HostLine, Host: e.Host, Text: describeEvent(e), Crash: crash, Routine: !crash && e.Kind != harness.ManifestBad}
}

// describeEvent returns the human-readable text of an event.
func describeEvent(e harness.HostEvent) string {
	what := map[harness.HostEventKind]string{
		harness.EtcdStarted: "etcd started", harness.EtcdExited: "etcd",
		harness.ManifestBad: "the manifest cannot be run", harness.HostPowered: "host powered on", harness.HostUnpowered: "host powered off",
		harness.HostDestroyed: "host and its disk destroyed", harness.AgentLost: "lost the connection to the host's agent",
		harness.EtcdUnobserved: "unobserved etcd", harness.CommandUnsupported: "unsupported call",
		harness.KubeletSettingChanged: "the kubelet ignores a changed setting", harness.KubeletSettingMissing: "the kubelet ignores a missing file",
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
