package manual

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/effects"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// Recovery records a recovery by a runbook or a team. A documented step declares whether it replaces the cluster's history, as
// a restore does, and which endpoints clients should use. Recovery has to infer both from the commands.
type Recovery struct {
	Observer Observer // may be nil
	// Left returns the background jobs on the hosts and the workstation. It is nil unless the hosts are system containers.
	Left func(context.Context) []harness.LeftRunning

	procedure *recoverer.Procedure
	site      *site.Site
	recorder  *record.Recorder
	effects   *effects.Tracker

	desk     atomic.Pointer[operator.Desk] // nil: not made yet, or gone
	noDesk   string                        // the error message for a call that needs a missing desk
	deskIdle <-chan struct{}               // closed when nothing runs at the desk any more
	// interruption is nil unless a runbook runs that is to be interrupted.
	interruption atomic.Pointer[interruption]
	changes      changes
	typedLines   typedLines
	terminals    sync.Map // the current *terminal of each person

	announcing sync.Mutex     // held while clients are pointed elsewhere
	announced  bool           // the endpoints were set explicitly, so they are no longer inferred
	told       []string       // the hosts last inferred as the clients' endpoints
	following  sync.WaitGroup // endpoint updates in progress

	beginning sync.Mutex // held while another history begins

	mu       sync.Mutex
	working  bool            // true between Begin and End
	name     string          // the default name of a caller
	number   int             // the number of the last step
	started  []string        // hosts where somebody started etcd and did not stop it since, in order
	spares   []string        // clean hosts, used or not
	taken    map[string]bool // spare hosts that were ordered
	fetched  time.Duration   // when a backup was on a host; 0: not yet
	restored time.Duration   // when an etcd was started with restored data; 0: not yet
}

// New returns a manual recovery. One step of the procedure runs a runbook, or waits for a team.
func New(p *recoverer.Procedure) *Recovery {
	r := &Recovery{procedure: p, site: p.Site, recorder: p.Recorder, effects: effects.New(p.Site), noDesk: "the recovery is over"}
	r.site.Hosts.Listeners = append(r.site.Hosts.Listeners, r.watch)
	return r
}

// NewFromWorkstation returns a manual recovery that reaches the hosts by ssh. Its clients know all members from the
// beginning.
func NewFromWorkstation(p *recoverer.Procedure) *Recovery {
	r := New(p)
	r.announced = true
	r.noDesk = "the drill's environment variables are not available to a runbook with --cluster"
	return r
}

// Hooks returns the hooks that a runbook and a team have in common.
func (r *Recovery) Hooks() recoverer.Hooks {
	hooks := r.procedure.Hooks()
	hooks.Prepare = r.PrepareDesk
	hooks.Settle = r.settle
	hooks.Collected = r.collected
	return hooks
}

// Observer sees each command of a manual recovery. A game day is one.
type Observer interface {
	StepBegins(bastion.Call, harness.StepRecord)
	StepEnds(call bastion.Call, step harness.StepRecord, printed int64)
	// AwaitBegun waits until the spare hosts are ready. Before the fault it returns at once.
	AwaitBegun(ctx context.Context) error
}

// Begin starts recording commands. name stands for callers who give none.
func (r *Recovery) Begin(name string) {
	r.learnFacts()

	r.mu.Lock()
	defer r.mu.Unlock()
	r.working = true
	r.name = name
	r.number = len(r.procedure.Steps)
	r.taken = map[string]bool{}
}

// learnFacts makes the filter allow the names, addresses and paths that a recovery works with.
func (r *Recovery) learnFacts() {
	r.recorder.LearnOwnWords()
	output := r.recorder.Output
	output.Learn(r.site.Hosts.Token(), r.site.Backups.Store.Location())
	for _, name := range r.site.Hosts.EverKnown() {
		output.LearnHosts(name)
		output.Learn(r.site.Hosts.URLs(name))
	}
	for _, backup := range r.site.Backups.List() {
		output.Learn(backup.Name)
	}
}

// End stops recording, marks the phases that the recovery reached, and releases the spare hosts on which etcd was never
// started.
func (r *Recovery) End() {
	r.mu.Lock()
	was := r.working
	fetched := r.fetched
	restored := r.restored
	r.working = false
	r.mu.Unlock()
	if !was {
		return
	}
	r.following.Wait()
	r.effects.Close()
	if fetched > 0 {
		r.recorder.MarkAt(harness.Fetched, fetched)
	}
	if restored > 0 {
		r.recorder.MarkAt(harness.Restored, restored)
	}
	r.recorder.SortSteps()
	r.releaseSpares()
}

// step begins the record of a command.
func (r *Recovery) step(by, host, name, command string) harness.StepRecord {
	r.mu.Lock()
	r.number++
	number := r.number
	r.mu.Unlock()
	where := ""
	if host != "" {
		where = " on " + host
	}
	r.recorder.Say(harness.StepEvent, "", "step %d%s by %s: %s", number, where, by, name)
	return harness.StepRecord{Number: number, Name: name, Host: host, By: by, Command: command, At: r.recorder.Now(), Attempts: 1}
}

// Replaced marks the start of a new cluster history, and switches the clients to new keys before the new cluster can
// acknowledge a write. It does nothing before the fault.
func (r *Recovery) Replaced() {
	r.beginning.Lock()
	defer r.beginning.Unlock()
	if !r.recorder.Marked(harness.Struck) {
		return
	}
	r.recorder.Mark(harness.HistoryReplaced)
	r.site.NextGeneration()
}

// HasReplaced reports whether a new history seems to have begun. It waits until clients have moved to their new keys.
func (r *Recovery) HasReplaced() bool {
	r.beginning.Lock()
	defer r.beginning.Unlock()
	return r.recorder.Marked(harness.HistoryReplaced)
}

// collected determines from the evidence when the recovered cluster's history began. During the recovery, any etcd start that
// might begin a new history was assumed to. That is wrong if a snapshot was only tested on a spare host, or a member was wiped
// in order to rejoin.
func (r *Recovery) collected() {
	ev := r.recorder.Evidence()
	r.recorder.Unmark(harness.HistoryReplaced)
	if at, replaced := HistoryBegan(&ev); replaced {
		r.recorder.MarkAt(harness.HistoryReplaced, at)
	}
}

// noteUpload is called for a file that was put on a host. A backup is recognised by its content, not by its name.
func (r *Recovery) noteUpload(host string, begun time.Duration, sum []byte) {
	if !r.recorder.Marked(harness.Struck) {
		return
	}
	for _, b := range r.site.Backups.List() {
		if b.Kept() && b.SHA256 == hex.EncodeToString(sum) {
			now := r.recorder.Now()
			r.recorder.AddFetch(harness.FetchRecord{Backup: b.Name, Host: host, At: begun, Carry: now - begun, Bytes: b.Bytes, Brought: true})
			r.mu.Lock()
			defer r.mu.Unlock()
			r.fetched = now
			return
		}
	}
}

// watch handles host events. It points the clients at hosts where the operator starts etcd, but not where the supervisor
// restarts it, and detects a new history.
func (r *Recovery) watch(e harness.HostEvent) {
	if e.Kind != harness.EtcdStarted || e.Start == nil || !r.recorder.Marked(harness.Struck) {
		return
	}
	with := *e.Start
	tried := with.BeginsAnew() && r.isSideTest(e.Host)
	decided := make(chan struct{}) // closed once it is known whether this start begins a new history
	defer close(decided)
	r.mu.Lock()
	if !r.working {
		r.mu.Unlock()
		return
	}
	if with.Data == harness.OtherData {
		r.restored = r.recorder.Now()
	}
	if !with.Unasked && !tried {
		r.following.Go(func() {
			<-decided
			if err := crew.Surely(func() error { return r.starts(context.Background(), e.Host) }); err != nil {
				r.recorder.Broke(e.Host, fmt.Errorf("announce %s to the clients: %w", e.Host, err))
			}
		})
	}
	r.mu.Unlock()
	switch {
	case !with.BeginsAnew():
	case with.Unasked && with.Data == harness.NoData: // a fault wiped the member, which will rejoin its cluster or exit
	case tried:
		r.site.NextGeneration()
	default:
		r.Replaced()
	}
}

// isSideTest reports whether an etcd started with new data on host is only a test, not a replacement for the cluster: the
// quorum was never lost, and host is a spare one.
func (r *Recovery) isSideTest(host string) bool {
	return !r.recorder.Marked(harness.QuorumLost) && r.site.Cluster.IsSpare(host)
}

// starts records that the operator started etcd on a host, and points the clients at all such hosts, unless endpoints were
// announced explicitly. Until the history is replaced, clients also keep the other members that are running or will be
// restarted.
func (r *Recovery) starts(ctx context.Context, host string) error {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	if !r.recorder.Marked(harness.Struck) {
		return nil
	}
	r.mu.Lock()
	if !slices.Contains(r.started, host) {
		r.started = append(r.started, host)
	}
	started := slices.Clone(r.started)
	r.mu.Unlock()
	if r.announced {
		return nil
	}
	if !r.HasReplaced() {
		started = slices.Concat(r.meantToRun(ctx, started), started)
	}
	if slices.Equal(r.told, started) {
		return nil
	}
	r.told = started
	return r.site.Announce(ctx, started)
}

// meantToRun returns the other hosts whose etcd runs, or will be started again by its supervisor.
func (r *Recovery) meantToRun(ctx context.Context, but []string) (names []string) {
	for _, h := range r.site.Hosts.Present() {
		if state, err := h.Etcd(ctx); err == nil && (state.Manifest || state.PID != 0) && !slices.Contains(but, h.Name()) {
			names = append(names, h.Name())
		}
	}
	return names
}

// announce points the clients at hosts on the operator's request.
func (r *Recovery) announce(ctx context.Context, hosts []string) error {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	err := r.site.Announce(ctx, hosts)
	r.announced = r.announced || err == nil
	return err
}

// stops is called when somebody stopped etcd on a host.
func (r *Recovery) stops(host string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.started = slices.DeleteFunc(r.started, func(name string) bool { return name == host })
}
