package reports

import (
	"cmp"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// event is a state change of a host or of its etcd.
type event struct {
	at    time.Duration
	power *bool // it went on or off
	etcd  *bool // its etcd began or ended
}

// tracksOf returns when each host and its etcd were up. It returns nil for evidence of older
// versions, which does not say when etcd was started.
func tracksOf(ev *harness.Evidence) []Track {
	if ev.Starts == nil {
		return nil
	}
	hosts := map[string][]event{}
	for _, name := range slices.Concat(ev.BornHosts, ev.Hosts) {
		hosts[name] = nil
	}
	add := func(host string, e event) { hosts[host] = append(hosts[host], e) }
	for _, p := range ev.Power {
		add(p.Host, event{at: p.At, power: &p.On})
	}
	for host, at := range ev.Gone {
		add(host, event{at: at, power: new(false)})
	}
	for _, s := range ev.Starts {
		add(s.Host, event{at: s.At, etcd: new(true)})
	}
	for _, e := range ev.Exits {
		add(e.Host, event{at: e.At, etcd: new(false)})
	}
	tracks := make([]Track, 0, len(hosts))
	for name, events := range hosts {
		slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
		tracks = append(tracks, trackOf(name, events))
	}
	slices.SortFunc(tracks, func(a, b Track) int {
		return cmp.Or(cmp.Compare(len(a.Host), len(b.Host)), cmp.Compare(a.Host, b.Host))
	})
	return tracks
}

// trackOf converts a host's events to uptime spans. A power-off also ends etcd's span, although no exit is recorded.
func trackOf(host string, events []event) Track {
	power := []Span{}
	etcd := []Span{}
	for _, e := range events {
		switch {
		case e.power != nil && *e.power:
			power = begun(power, e.at)
		case e.power != nil:
			power = ended(power, e.at)
			etcd = ended(etcd, e.at)
		case *e.etcd:
			etcd = begun(etcd, e.at)
		default:
			etcd = ended(etcd, e.at)
		}
	}
	return Track{Host: host, Power: power, Etcd: etcd}
}

// begun begins a span, and ends one whose end was not recorded.
func begun(spans []Span, at time.Duration) []Span {
	return append(ended(spans, at), Span{From: at.Milliseconds()})
}

// ended ends the last span, if that has not ended.
func ended(spans []Span, at time.Duration) []Span {
	if n := len(spans); n > 0 && spans[n-1].To == nil {
		spans[n-1].To = new(at.Milliseconds())
	}
	return spans
}
