package effects

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
)

// host has one file, and an etcd that accepts connections and never answers.
type host struct {
	*sitetest.Host
	file        etcdfiles.File
	etcd        net.Listener
	tracker     *Tracker
	steps       int
	inspections int
	disk        sync.Mutex // an inspection waits for it
}

func (h *host) ClientAddress() string { return h.etcd.Addr().String() }

func (h *host) Inspect(context.Context, etcdfiles.Query) (etcdfiles.State, error) {
	h.disk.Lock()
	defer h.disk.Unlock()
	h.inspections++
	if h.Off {
		return etcdfiles.State{}, harness.ErrHostOff
	}
	return etcdfiles.State{Files: map[string]etcdfiles.File{"/f": h.file}}, nil
}

func newHost(t *testing.T, file etcdfiles.File) *host {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	h := &host{Host: sitetest.New("m1"), file: file, etcd: listener}
	h.Extended = h
	h.tracker = New(sitetest.Build(t, 0, h.Host).Site)
	t.Cleanup(h.tracker.Close)
	return h
}

func (h *host) begin(looks bool) (end func()) {
	h.steps++
	ended := h.tracker.Begin(context.Background(), Step{Record: harness.StepRecord{Number: h.steps, Host: "m1", Place: "a.sh:1", Looks: looks}})
	return func() { ended(true) }
}

// step runs a step that leaves this file.
func (h *host) step(leaves etcdfiles.File) {
	defer h.begin(false)()
	h.file = leaves
}

func (h *host) expect(t *testing.T, want string) {
	t.Helper()
	var effects []string
	for _, e := range h.tracker.site.Recorder.Evidence().Effects {
		text := fmt.Sprintf("%d %s %s +%v -%v", e.Step, e.Change, e.After, e.Added, e.Removed)
		effects = append(effects, strings.Join(strings.Fields(strings.NewReplacer("+[]", "", "-[]", "").Replace(text)), " "))
	}
	if got := strings.Join(effects, "; "); got != want {
		t.Errorf("got the effects %q, want %q", got, want)
	}
}

func config(text string) etcdfiles.File {
	return etcdfiles.File{Object: harness.ObjectConfiguration, Mode: "0644", Identity: text, Text: text}
}

func data(identity, owner string) etcdfiles.File {
	return etcdfiles.File{Object: harness.ObjectData, Flag: "data-dir", Mode: "0700", Owner: owner, Identity: identity}
}

func TestAFileThatReturnsIsComparedWithItsLastContent(t *testing.T) {
	h := newHost(t, config("a\nb"))
	h.step(config("  a\n# note\nc"))
	h.step(etcdfiles.File{})
	h.step(etcdfiles.File{})
	h.step(config("a\nd"))
	h.expect(t, "1 modified +[c] -[b]; 2 removed -[a c]; 4 created +[d] -[c]")
}

func TestLinesAreMaskedAndBounded(t *testing.T) {
	h := newHost(t, config("a"))
	h.step(config("a\nETCDCTL_USER=root:one\n- name: ROOT_PASSWORD\n  value: two\n" + strings.Repeat("x", maxChanged)))
	h.expect(t, "1 modified +[ETCDCTL_USER=root:*** ROOT_PASSWORD=***]")
}

func TestDataThatEtcdMakesAreNoEffect(t *testing.T) {
	h := newHost(t, data("old", "etcd"))
	h.step(data("", "etcd"))
	h.Event(harness.HostEvent{Host: "m1", Kind: harness.EtcdStarted, Start: &harness.EtcdStart{Data: harness.NoData}})
	h.step(data("empty", "etcd"))
	h.step(data("restored", "root"))
	h.expect(t, "1 removed; 3 replaced; 3 owner root")
}

func TestOpeningTheFilesInADirectoryChangesItsMode(t *testing.T) {
	h, opened := newHost(t, data("old", "root")), data("old", "etcd")
	opened.Readers = []string{harness.AllUsers}
	h.step(opened)
	h.expect(t, "1 owner etcd; 1 mode 0700")
}

func TestAReadingStepLeavesEffectsToAWritingOne(t *testing.T) {
	h := newHost(t, config("a"))
	endWriter, endReader := h.begin(false), h.begin(true)
	h.file = config("b")
	endReader()
	endWriter()
	h.expect(t, "1 modified +[b] -[a]")
}

func TestALoopThatOnlyReadsIsNotFollowedToItsEnd(t *testing.T) {
	h := newHost(t, config("a"))
	for range 10 * maxIdle {
		h.begin(true)()
	}
	if h.inspections != maxIdle+1 {
		t.Errorf("got %d inspections, want %d", h.inspections, maxIdle+1)
	}
	h.step(config("b"))
	h.expect(t, "101 modified +[b] -[a]")
}

func TestNoStepIsBlamedForAFault(t *testing.T) {
	h := newHost(t, data("old", "etcd"))
	h.step(h.file)
	h.file = data("", "etcd")
	h.tracker.site.Recorder.AddFault(harness.FaultRecord{})
	h.step(h.file)
	h.expect(t, "")
}

func TestNoLaterStepIsBlamedIfAHostWasOff(t *testing.T) {
	h := newHost(t, config("a"))
	end := h.begin(false)
	h.file, h.Off = config("b"), true
	end()
	h.Off = false
	h.step(config("c"))
	h.expect(t, "2 modified +[c] -[b]")
}

func TestCompareMembers(t *testing.T) {
	before := []harness.Member{{ID: 1}, {ID: 2}, {ID: 3, Learner: true}, {ID: 4}}
	after := []harness.Member{{ID: 1, Name: "started"}, {ID: 3}, {ID: 4, PeerURLs: []string{"http://m4:2380"}}, {ID: 5}}
	var changes []string
	for _, c := range compareMembers(before, after) {
		changes = append(changes, fmt.Sprint(c.member.ID, " ", c.change))
	}
	if got, want := strings.Join(changes, ", "), "2 removed, 3 promoted, 4 updated, 5 added"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASkippedTaskIsNotFollowedByALook(t *testing.T) {
	h := newHost(t, config("a"))
	h.tracker.Begin(t.Context(), Step{Record: harness.StepRecord{Host: "m1"}})(false)
	if h.inspections != 1 {
		t.Errorf("got %d inspections, want only the one before the first step", h.inspections)
	}
	end := h.begin(true)
	h.file = config("b")
	end()
	h.expect(t, "1 modified +[b] -[a]")
}

func TestALookInTheBackgroundEndsBeforeWhatFollows(t *testing.T) {
	for _, follows := range []func(*Tracker){(*Tracker).Wait, (*Tracker).Close} {
		h := newHost(t, config("a"))
		end := h.tracker.Begin(t.Context(), Step{Record: harness.StepRecord{Number: 1, Host: "m1"}, Background: true})
		h.file = config("b")
		h.disk.Lock()
		end(true)
		h.disk.Unlock()
		follows(h.tracker)
		h.expect(t, "1 modified +[b] -[a]")
	}
}

func TestAStepWithinAnotherWaitsForItsLook(t *testing.T) {
	h := newHost(t, config("a"))
	endOuter := h.begin(false)
	end := h.tracker.Begin(t.Context(), Step{Record: harness.StepRecord{Number: 2, Host: "m1"}, Background: true})
	h.file = config("b")
	end(true)
	h.file = config("c")
	endOuter()
	h.expect(t, "2 modified +[b] -[a]; 1 modified +[c] -[b]")
}

func TestTheEtcdOfALostMachineMakesNoDataOnTheNewOne(t *testing.T) {
	ev := &harness.Evidence{Starts: []harness.HostStart{{Host: "m1", At: 10, EtcdStart: &harness.EtcdStart{Data: harness.NoData}}}}
	last := &hostFiles{at: 30}
	if !last.etcdMakesData(ev, "m1") {
		t.Error("the data of an etcd that started empty count as a step's")
	}
	ev.Gone = map[string]time.Duration{"m1": 20}
	if last.etcdMakesData(ev, "m1") {
		t.Error("the data on a new machine count as etcd's own")
	}
}
