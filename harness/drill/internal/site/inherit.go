package site

import (
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Inherit moves the hosts of an earlier drill to this site, which must have none. Their events and logs are recorded once
// Hosts.Follow is called.
func (s *Site) Inherit(former *Site) {
	*s.Cluster = *former.Cluster
	*s.Certificates = *former.Certificates
	s.Provider.Inherit(former.Provider)

	hs, old := s.Hosts, former.Hosts
	hs.rack = old.rack
	old.rack = nil
	hs.feed = old.feed
	hs.keyring = old.keyring
	hs.installed = old.installed
	hs.byName = old.byName
	hs.others = old.others
	hs.reached = old.reached
	hs.lastAddress = old.lastAddress
	hs.templates = old.templates
}

// Leave stops recording the hosts, and lets them run on for another drill.
func (hs *Hosts) Leave() {
	hs.provider.Close()
	hs.feed.mu.Lock()
	defer hs.feed.mu.Unlock()
	hs.feed.to = nil
}

// Follow starts recording inherited hosts. It first replays the events that describe each host's current state.
func (hs *Hosts) Follow() {
	hs.feed.mu.Lock()
	defer hs.feed.mu.Unlock()
	for _, h := range hs.Present() {
		hs.recorder.AddHostEvent(harness.HostEvent{Host: h.Name(), Kind: harness.HostPowered}, hs.recorder.Now())
		for _, e := range hs.feed.lastingOn(h.Name()) {
			hs.recorder.AddHostEvent(e, hs.recorder.Now())
		}
	}
	hs.feed.to = hs
	hs.recorder.Mark(harness.Provisioned)
}

// feed forwards the hosts' events and logs to the drill that currently owns the hosts.
type feed struct {
	mu      sync.RWMutex // held for reading during each delivery
	to      *Hosts       // nil: between two drills
	lasting sync.Map     // by host: see lastingOn
}

// lastingOn returns the events that describe a host's current state: the start of its running etcd, and the events that it
// reports only once per boot.
func (f *feed) lastingOn(host string) []harness.HostEvent {
	stored, _ := f.lasting.Load(host)
	events, _ := stored.([]harness.HostEvent)
	return events
}

func (f *feed) event(e harness.HostEvent) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	switch e.Kind {
	case harness.EtcdStarted, harness.ManifestUnimitated:
		f.lasting.Store(e.Host, append(f.lastingOn(e.Host), e))
	case harness.EtcdExited:
		f.lasting.Store(e.Host, slices.DeleteFunc(f.lastingOn(e.Host), func(e harness.HostEvent) bool { return e.Kind == harness.EtcdStarted }))
	case harness.HostUnpowered, harness.HostDestroyed:
		f.lasting.Delete(e.Host)
	}
	if f.to != nil {
		f.to.hostEvent(e)
	}
}

// logFeed is the log of one host.
type logFeed struct {
	feed *feed
	host string
}

func (l logFeed) Write(p []byte) (int, error) {
	l.feed.mu.RLock()
	defer l.feed.mu.RUnlock()
	if l.feed.to == nil {
		return len(p), nil
	}
	log, err := l.feed.to.recorder.Log(l.host)
	if err != nil {
		l.feed.to.recorder.Broke(l.host, err)
		return 0, err
	}
	return log.Write(p)
}
