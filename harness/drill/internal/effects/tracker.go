package effects

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Step is a recovery step in progress.
type Step struct {
	Record harness.StepRecord // as far as it is known at the beginning
	// AnyHost says that it may act on other hosts than its own, as an Ansible task does with delegate_to.
	AnyHost bool
	// Background lets the inspection after the step run asynchronously, so that the next ssh command can log in meanwhile. It
	// has no effect while another step is running, because that step may be this one's caller.
	Background bool
}

// Tracker inspects the hosts after each step, and records what the step has changed. It is safe for concurrent use.
type Tracker struct {
	site    *site.Site
	members *members

	background sync.Mutex // held during a background inspection

	mu      sync.Mutex
	running []*Step
	hosts   map[string]*hostFiles
	idle    map[line]int // how often a line that only reads has run without an effect
}

// line is a line of a runbook on one host.
type line struct{ host, place string }

// maxIdle is how often a read-only line may run without effect before the tracker stops inspecting the host after it. This
// keeps long loops fast. The first iterations are inspected, because even `echo` writes to a file if its block is redirected.
const maxIdle = 10

// hostFiles is the result of the last inspection of a host.
type hostFiles struct {
	mu     sync.Mutex   // held during an inspection
	of     harness.Host // nil: the last inspection failed, or there was none
	faults int          // the number of faults injected by then
	at     time.Duration
	known  files
}

// New returns a tracker, which the caller closes.
func New(s *site.Site) *Tracker {
	return &Tracker{site: s, members: newMembers(s), hosts: map[string]*hostFiles{}, idle: map[line]int{}}
}

// Wait waits for any background inspection. Call it before anything else changes a host.
func (t *Tracker) Wait() {
	t.background.Lock()
	defer t.background.Unlock()
}

// Close waits for any background inspection, and closes the connections to the members.
func (t *Tracker) Close() {
	t.Wait()
	t.members.close()
}

// Begin must be called before a step runs, and the returned function before the next step runs. ran is false for a task that
// Ansible has skipped.
func (t *Tracker) Begin(ctx context.Context, s Step) (end func(ran bool)) {
	ctx = context.WithoutCancel(ctx) // the step's caller may disconnect
	if !t.admit(&s) {
		return func(bool) {}
	}
	t.onHostsOf(s, func(h harness.Host, last *hostFiles) []harness.StepEffect {
		if !t.isCurrent(h, last) {
			t.look(ctx, h, last) // refresh the baseline; no step made these changes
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

// admit registers a running step. It returns false instead if the step needs no inspection.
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

// yields reports whether s should leave the inspection to another running step, because that step is a likely cause of changes
// and s is not.
func (t *Tracker) yields(s *Step, likely func(*Step) bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !likely(s) && slices.ContainsFunc(t.running, likely)
}

func namesMembers(s *Step) bool {
	return !s.Record.Looks && strings.Contains(s.Record.Command, " member ")
}

// onHostsOf calls do concurrently for each host that a step may change, while holding the lock of the host's hostFiles.
func (t *Tracker) onHostsOf(s Step, do func(harness.Host, *hostFiles) []harness.StepEffect) []harness.StepEffect {
	hosts := slices.DeleteFunc(inspectable(t.site), func(h harness.Host) bool { return !s.AnyHost && h.Name() != s.Record.Host })
	return slices.Concat(crew.Map(hosts, func(h harness.Host) []harness.StepEffect {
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

// isCurrent reports whether only steps have changed a host since its last inspection. On a game day, a fault may be injected at
// any time.
func (t *Tracker) isCurrent(h harness.Host, last *hostFiles) bool {
	return last.of == h && last.faults == len(t.site.Recorder.Evidence().Faults)
}

// lookTimeout limits an inspection, which takes milliseconds unless a disk hangs.
const lookTimeout = 3 * time.Second

// look inspects a host, and returns the changes since the last inspection.
func (t *Tracker) look(ctx context.Context, h harness.Host, last *hostFiles) []harness.StepEffect {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	query := t.site.Provider.Member(h.Name()).Files()
	for path, f := range last.known.byPath { // keep tracking known files even if their manifest was moved away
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

// etcdMakesData reports whether etcd, rather than a step, created any new data on a host. That is so if etcd was last started
// without data, and had neither created data nor exited by the last inspection.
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
