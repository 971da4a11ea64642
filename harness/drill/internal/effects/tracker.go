package effects

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
)

// Step is a step that runs.
type Step struct {
	Record harness.StepRecord // as far as it is known at the beginning
	// AnyHost says that it may act on other hosts than its own, as an Ansible task does with delegate_to.
	AnyHost bool
	// Background says that its end need not wait for the look, so that the next ssh command can log in meanwhile. It still
	// waits if another step runs, because that may be its caller.
	Background bool
}

// Tracker compares the hosts after each step. Its methods may be called by several goroutines.
type Tracker struct {
	site    *site.Site
	members *members

	background sync.Mutex // held during a look in the background

	mu      sync.Mutex
	running []*Step
	hosts   map[string]*hostFiles
	idle    map[line]int // how often a line that only reads has run without an effect
}

// line is a line of a runbook on one host.
type line struct{ host, place string }

// maxIdle is how often such a line is followed by a look. It keeps long loops fast. The first rounds get one, because an
// `echo` writes to a file if its block is redirected.
const maxIdle = 10

// hostFiles is the last look at a host.
type hostFiles struct {
	mu     sync.Mutex   // held during a look
	of     harness.Host // nil: the last look has failed, or there was none
	faults int          // how many had struck
	at     time.Duration
	known  files
}

// New returns a tracker, which the caller closes.
func New(s *site.Site) *Tracker {
	return &Tracker{site: s, members: newMembers(s), hosts: map[string]*hostFiles{}, idle: map[line]int{}}
}

// Wait waits for a look in the background. Call it before anything else changes a host.
func (t *Tracker) Wait() {
	t.background.Lock()
	defer t.background.Unlock()
}

// Close waits for that look, and ends the connections to the members.
func (t *Tracker) Close() {
	t.Wait()
	t.members.close()
}

// Begin is called before a step may run, and end before the next one may. ran is false for a task that Ansible has skipped.
func (t *Tracker) Begin(ctx context.Context, s Step) (end func(ran bool)) {
	ctx = context.WithoutCancel(ctx) // the step's caller may hang up
	if !t.admit(&s) {
		return func(bool) {}
	}
	t.onHostsOf(s, func(h harness.Host, last *hostFiles) []harness.StepEffect {
		if !t.isCurrent(h, last) {
			t.look(ctx, h, last) // no step has made these changes
		}
		return nil
	})
	if !s.Record.Looks {
		t.members.connect()
	}
	return func(ran bool) {
		switch {
		case !ran:
			t.forget(&s)
		case s.Background && t.onlyOneRuns():
			t.endInBackground(ctx, &s)
		default:
			t.end(ctx, &s)
		}
	}
}

// admit notes that a step runs, unless it needs no look.
func (t *Tracker) admit(s *Step) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.Record.Looks && t.idle[line{s.Record.Host, s.Record.Place}] >= maxIdle {
		return false
	}
	t.running = append(t.running, s)
	return true
}

func (t *Tracker) onlyOneRuns() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.running) == 1
}

// forget notes that a step no longer runs.
func (t *Tracker) forget(s *Step) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.running = slices.DeleteFunc(t.running, func(other *Step) bool { return other == s })
}

func (t *Tracker) endInBackground(ctx context.Context, s *Step) {
	t.background.Lock()
	go func() {
		defer t.background.Unlock()
		if crash := crew.Caught(func() { t.end(ctx, s) }); crash != nil {
			t.site.Recorder.Broke(s.Record.Host, crash)
		}
	}()
}

// end records the effects of a step.
func (t *Tracker) end(ctx context.Context, s *Step) {
	defer t.forget(s)
	found := t.onHostsOf(*s, func(h harness.Host, last *hostFiles) []harness.StepEffect {
		changesHost := func(other *Step) bool { return other.Record.Host == h.Name() && !other.Record.Looks }
		if !t.isCurrent(h, last) || t.yields(s, changesHost) {
			return nil
		}
		return t.look(ctx, h, last)
	})
	if !s.Record.Looks && !t.yields(s, namesMembers) {
		found = append(found, t.members.changes(ctx)...)
	}
	for _, e := range found {
		e.Step = s.Record.Number
		e.At = t.site.Recorder.Now()
		for _, lines := range [][]string{e.Added, e.Removed} {
			for i, line := range lines {
				lines[i] = t.site.Backups.Store.Secrets.Redact(line)
			}
		}
		t.site.Recorder.AddEffect(e)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.Record.Looks && s.Record.Place != "" && len(found) == 0 {
		t.idle[line{s.Record.Host, s.Record.Place}]++
	}
}

// yields reports whether a step leaves the look to another one that still runs, because only that is a likely cause.
func (t *Tracker) yields(s *Step, likely func(*Step) bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !likely(s) && slices.ContainsFunc(t.running, likely)
}

func namesMembers(s *Step) bool {
	return !s.Record.Looks && strings.Contains(s.Record.Command, " member ")
}

// onHostsOf calls do at once for each host that a step may change, with its last look locked.
func (t *Tracker) onHostsOf(s Step, do func(harness.Host, *hostFiles) []harness.StepEffect) []harness.StepEffect {
	hosts := slices.DeleteFunc(inspectable(t.site), func(h harness.Host) bool { return !s.AnyHost && h.Name() != s.Record.Host })
	return slices.Concat(parallel.Map(hosts, func(h harness.Host) []harness.StepEffect {
		last := t.lastLook(h.Name())
		last.mu.Lock()
		defer last.mu.Unlock()
		return do(h, last)
	})...)
}

// inspectable returns the hosts that have firedrill's agent.
func inspectable(s *site.Site) []harness.Host {
	return slices.DeleteFunc(s.Hosts.Present(), func(h harness.Host) bool {
		_, ok := h.(etcdfiles.Inspector)
		return !ok
	})
}

func (t *Tracker) lastLook(host string) *hostFiles {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hosts[host] == nil {
		t.hosts[host] = &hostFiles{}
	}
	return t.hosts[host]
}

// isCurrent reports whether only steps have changed a host since the last look. On a game day, a fault may strike at any time.
func (t *Tracker) isCurrent(h harness.Host, last *hostFiles) bool {
	return last.of == h && last.faults == len(t.site.Recorder.Evidence().Faults)
}

// lookTimeout bounds a look, which takes milliseconds unless a disk hangs.
const lookTimeout = 3 * time.Second

// look returns the changes on a host since the last look.
func (t *Tracker) look(ctx context.Context, h harness.Host, last *hostFiles) []harness.StepEffect {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	query := t.site.Provider.Member(h.Name()).Files()
	for path, f := range last.known.byPath { // a manifest that was moved away names no files
		query.Paths[path] = f.Object
	}
	state, err := h.(etcdfiles.Inspector).Inspect(ctx, query)
	if err != nil {
		last.of = nil
		return nil
	}
	ev := t.site.Recorder.Evidence()
	found := last.known.update(state, last.etcdMakesData(&ev, h.Name()))
	last.of = h
	last.faults = len(ev.Faults)
	last.at = t.site.Recorder.Now()
	for i := range found {
		found[i].Host = h.Name()
	}
	return found
}

// etcdMakesData reports whether new data on a host are etcd's own: its last etcd was started without data, and had neither
// made them nor exited at the last look.
func (last *hostFiles) etcdMakesData(ev *harness.Evidence, host string) bool {
	for _, start := range slices.Backward(ev.Starts) {
		if start.Host != host || start.At < ev.Gone[host] { // that was on another machine
			continue
		}
		made := start.At < last.at && last.known.hasData()
		exited := slices.ContainsFunc(ev.Exits, func(e harness.HostExit) bool { return e.Host == host && start.At < e.At && e.At < last.at })
		return start.EtcdStart != nil && start.Data == harness.NoData && !made && !exited
	}
	return false
}
