package site

import (
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Inherit moves the hosts of an earlier drill to this site, which must have none. Their events and logs are recorded from
// Hosts.Follow on.
func (s *Site) Inherit(former *Site) {
	*s.Cluster = *former.Cluster
	*s.Certificates = *former.Certificates
	s.Provider.Inherit(former.Provider)

	hs, old := s.Hosts, former.Hosts
	hs.rack, old.rack = old.rack, nil
	hs.feed = old.feed
	hs.keyring = old.keyring
	hs.installed = old.installed
	hs.byName = old.byName
	hs.others = old.others
	hs.reached = old.reached
	hs.templates = old.templates
}

// Leave stops recording the hosts, and lets them run on for another drill.
func (hs *Hosts) Leave() {
	hs.provider.Close()
	hs.feed.mu.Lock()
	defer hs.feed.mu.Unlock()
	hs.feed.to = nil
}

// Follow begins to record inherited hosts. The record of each begins with the start of the etcd that runs there.
func (hs *Hosts) Follow() {
	hs.feed.mu.Lock()
	defer hs.feed.mu.Unlock()
	for _, h := range hs.Present() {
		hs.recorder.AddHostEvent(harness.HostEvent{Host: h.Name(), Kind: harness.HostPowered}, hs.recorder.Now())
		if start, runs := hs.feed.running.Load(h.Name()); runs {
			hs.recorder.AddHostEvent(start.(harness.HostEvent), hs.recorder.Now())
		}
	}
	hs.feed.to = hs
	hs.recorder.Mark(harness.Provisioned)
}

// feed passes the events and logs of a rack's hosts to the drill that has them now.
type feed struct {
	mu      sync.RWMutex // held for reading during each delivery
	to      *Hosts       // nil: between two drills
	running sync.Map     // by host, the harness.HostEvent that started the etcd which runs there
}

func (f *feed) event(e harness.HostEvent) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	switch e.Kind {
	case harness.EtcdStarted:
		f.running.Store(e.Host, e)
	case harness.EtcdExited, harness.HostUnpowered, harness.HostDestroyed:
		f.running.Delete(e.Host)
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
