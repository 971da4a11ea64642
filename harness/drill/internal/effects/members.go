package effects

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// members tracks changes to etcd's member list. It queries each host separately, because the hosts may be in different
// clusters.
type members struct {
	site *site.Site

	mu       sync.Mutex
	closed   bool
	sources  []*source
	reported map[string]bool // removes duplicates: every host reports each change, a stopped host only later
}

// source holds the member list that one host last reported.
type source struct {
	host string
	link link
	list []harness.Member // nil: it has never answered
	at   time.Duration    // when list was read
}

func newMembers(s *site.Site) *members { return &members{site: s, reported: map[string]bool{}} }

// connect begins to connect to each host, and does not wait.
func (m *members) connect() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return
	}
	for _, h := range inspectable(m.site) {
		m.sourceOn(h.Name()).link.connect(h.ClientAddress(), m.site.Certificates.TLS)
	}
}

// sourceOn returns the source for a host. A new one begins with the list from before the disaster.
func (m *members) sourceOn(host string) *source {
	if at := slices.IndexFunc(m.sources, func(s *source) bool { return s.host == host }); at >= 0 {
		return m.sources[at]
	}
	s := &source{host: host}
	s.at, _ = m.site.Recorder.At(harness.SteadyStateSeen)
	for _, v := range m.site.Recorder.Evidence().Before {
		if v.Host == host {
			s.list = v.Members
		}
	}
	m.sources = append(m.sources, s)
	return s
}

func (m *members) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.sources {
		s.link.close()
	}
	m.closed = true
}

// changes returns the changes of members since its last call.
func (m *members) changes(ctx context.Context) (found []harness.StepEffect) {
	m.mu.Lock()
	defer m.mu.Unlock()
	starts := m.site.Recorder.Evidence().Starts
	now := m.site.Recorder.Now()
	for _, c := range slices.Concat(crew.Map(m.sources, func(s *source) []memberChange { return s.changes(ctx, starts, now) })...) {
		urls := strings.Join(c.member.PeerURLs, ",")
		change := fmt.Sprint(c.member.ID, c.change, urls)
		if m.reported[change] {
			continue
		}
		m.reported[change] = true
		e := harness.StepEffect{Object: harness.ObjectMember, Host: m.hostOf(c.member), Name: cmp.Or(c.member.Name, urls), Change: c.change}
		switch c.change {
		case harness.ChangeAdded, harness.ChangeUpdated:
			e.Before = strings.Join(c.formerURLs, ",")
			e.After = urls
		case harness.ChangeRemoved:
			e.Before = urls
		}
		found = append(found, e)
	}
	return found
}

// hostOf finds a member's host by its name, or by its peer URL if it was never started. It returns "" if there is none.
func (m *members) hostOf(member harness.Member) string {
	for _, host := range m.site.Hosts.EverKnown() {
		described := m.site.Provider.Member(host)
		peerURL, _ := m.site.Hosts.URLs(host)
		if member.Name == cmp.Or(described.Name, host) || (member.Name == "" && slices.Contains(member.PeerURLs, peerURL)) {
			return host
		}
	}
	return ""
}

// changes asks the host, and compares the list with its last one.
func (s *source) changes(ctx context.Context, starts []harness.HostStart, now time.Duration) []memberChange {
	started := 0
	continues := s.list != nil
	for _, start := range starts {
		if start.Host != s.host || start.EtcdStart == nil {
			continue
		}
		if !start.Unasked {
			started++
		}
		if start.At > s.at && (start.Forced || start.Data != harness.OwnData) {
			continues = false
		}
	}
	list := s.link.list(ctx, started)
	if list == nil {
		return nil
	}
	before := s.list
	if !continues { // the list was reset by a start (see Evidence.Starts); only unnamed members were added later
		before = slices.DeleteFunc(slices.Clone(list), func(m harness.Member) bool { return m.Name == "" })
	}
	s.list = list
	s.at = now
	return compareMembers(before, list)
}

type memberChange struct {
	member     harness.Member
	change     harness.EffectChange
	formerURLs []string // ChangeUpdated only
}

func compareMembers(before, after []harness.Member) (changes []memberChange) {
	for _, was := range before {
		if !slices.ContainsFunc(after, func(is harness.Member) bool { return is.ID == was.ID }) {
			changes = append(changes, memberChange{member: was, change: harness.ChangeRemoved})
		}
	}
	for _, is := range after {
		switch at := slices.IndexFunc(before, func(was harness.Member) bool { return was.ID == is.ID }); {
		case at < 0:
			changes = append(changes, memberChange{member: is, change: harness.ChangeAdded})
		case !slices.Equal(before[at].PeerURLs, is.PeerURLs):
			changes = append(changes, memberChange{member: is, change: harness.ChangeUpdated, formerURLs: before[at].PeerURLs})
		case before[at].Learner && !is.Learner:
			changes = append(changes, memberChange{member: is, change: harness.ChangePromoted})
		}
	}
	return changes
}
