package site_test

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

func TestOnlyTheSiteThatHasAHostRecordsIt(t *testing.T) {
	m1, m2 := sitetest.New("m1"), sitetest.New("m2")
	first, second := sitetest.Build(t, 0, m1, m2), sitetest.Build(t, 0)
	started := func(h *sitetest.Host) {
		h.Event(harness.HostEvent{Host: h.Name(), Kind: harness.EtcdStarted, Start: &harness.EtcdStart{Data: harness.OwnData}})
	}
	started(m1)
	started(m2)
	first.Hosts.Leave()
	m2.Event(harness.HostEvent{Host: "m2", Kind: harness.EtcdExited, Exit: &harness.EtcdExit{}})
	second.Inherit(first.Site)
	second.Hosts.Follow()
	if ev := second.Recorder.Evidence(); len(ev.Power) != 2 || len(ev.Starts) != 1 || ev.Starts[0].Host != "m1" {
		t.Errorf("got the power %v and the starts %v, want both hosts on, and only the etcd of m1", ev.Power, ev.Starts)
	}
	started(m2)
	if got := len(second.Recorder.Evidence().Starts); got != 2 {
		t.Errorf("the second site has %d starts, want 2", got)
	}
	if ev := first.Recorder.Evidence(); len(ev.Starts) != 2 || len(ev.Exits) != 0 {
		t.Errorf("the first site has the starts %v and the exits %v, want only its own two starts", ev.Starts, ev.Exits)
	}
}
