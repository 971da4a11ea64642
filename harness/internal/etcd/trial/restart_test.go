package trial

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/pace"
)

// silentCluster is a cluster without hosts whose member m1 answers from a moment on.
type silentCluster struct {
	livecluster.Recovered
	until time.Time
}

var serving = []harness.MemberView{{Host: "m1", Serves: true}}

func (c silentCluster) Look(context.Context, []harness.Host) []harness.MemberView {
	if time.Now().Before(c.until) {
		return []harness.MemberView{{Host: "m1", Error: context.DeadlineExceeded.Error()}}
	}
	return serving
}

// hostWithEtcd is a host whose etcd has this process ID, or none.
type hostWithEtcd struct {
	harness.Host
	pid int
}

func (hostWithEtcd) Name() string { return "m1" }

func (h hostWithEtcd) Etcd(context.Context) (harness.EtcdState, error) {
	return harness.EtcdState{PID: h.pid}, nil
}

func TestRestartWaitsForTheInitialCheckAndForSlowMembers(t *testing.T) {
	kubespray := []string{"election-timeout=5000", "experimental-initial-corrupt-check=true"}
	for _, c := range []struct {
		name            string
		settings        []string
		pid             int
		silence, waited time.Duration
		differs         string
	}{
		{"slow members wait for two hashes, and elect a leader", kubespray, 7, 80 * time.Second, 80 * time.Second, ""},
		{"the members return at once", kubespray, 7, time.Second, time.Second, ""},
		{"etcd does not run", nil, 0, time.Hour, waitTimeout, "etcd on m1 does not respond"},
		{"etcd runs, and is slow", nil, 7, 40 * time.Second, 40 * time.Second, ""},
		{"etcd runs, and hangs", nil, 7, time.Hour, waitTimeout + overtime, "etcd on m1 does not respond"},
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			members := silentCluster{livecluster.Recovered{Slack: pace.Of(c.settings, c.settings, c.settings).Slack()}, begun.Add(c.silence)}
			differs, _, err := awaitReturn(t.Context(), members, []harness.Host{hostWithEtcd{pid: c.pid}}, serving, nil)
			if waited := time.Since(begun); err != nil || differs != c.differs || waited != c.waited {
				t.Errorf("%s: got %q and %v after %v, want %q after %v", c.name, differs, err, waited, c.differs, c.waited)
			}
		})
	}
}

// forgetfulHost counts its power cuts.
type forgetfulHost struct {
	hostWithEtcd
	cuts uint32
}

func (h *forgetfulHost) PowerOn(context.Context) error { return nil }

func (h *forgetfulHost) PowerOff(context.Context) error {
	h.cuts++
	return nil
}

// forgetfulCluster has one member, whose hash changes at each power cut.
type forgetfulCluster struct {
	silentCluster
	host *forgetfulHost
}

func (c forgetfulCluster) Select(context.Context, harness.Selector) ([]harness.Host, error) {
	return []harness.Host{c.host}, nil
}

func (forgetfulCluster) Members(context.Context) []harness.MemberView { return serving }

func (forgetfulCluster) Write(context.Context, string, int, []string) (int, error) {
	return writes, nil
}

func (forgetfulCluster) Read(context.Context, string, []string) (int, error) { return writes, nil }

func (c forgetfulCluster) Hashes(context.Context, int64) []harness.MemberHash {
	return []harness.MemberHash{{Host: "m1", Hash: c.host.cuts}}
}

func TestRestartRecordsTheHashesBeforeAndAfterIt(t *testing.T) {
	record, err := RestartEveryHost{}.Try(t.Context(), forgetfulCluster{host: &forgetfulHost{}})
	if err != nil || !record.Ran {
		t.Fatalf("got %+v and %v, want a trial that ran", record, err)
	}
	if before, after := record.HashesBefore[0].Hash, record.HashesAfter[0].Hash; before != 0 || after != 1 {
		t.Errorf("got the hashes %d and %d, want 0 and 1", before, after)
	}
}

// hostInState is a host whose etcd stays in one state.
type hostInState struct {
	hostWithEtcd
	state harness.EtcdState
}

func (h hostInState) Etcd(context.Context) (harness.EtcdState, error) { return h.state, nil }

func TestARestartIsPendingOnlyIfNothingHasFailed(t *testing.T) {
	otherMembers := []harness.MemberView{{Host: "m1", Serves: true, Members: []harness.Member{{ID: 1, Name: "m1"}}}}
	for name, c := range map[string]struct {
		state   harness.EtcdState
		silence time.Duration
		want    bool
	}{
		"not started yet":  {harness.EtcdState{Manifest: true}, time.Hour, true},
		"not serving yet":  {harness.EtcdState{Manifest: true, PID: 7}, time.Hour, true},
		"disabled":         {harness.EtcdState{}, time.Hour, false},
		"invalid manifest": {harness.EtcdState{Manifest: true, Problem: "invalid"}, time.Hour, false},
		"crashed":          {harness.EtcdState{Manifest: true, Exits: 1, LastExit: &harness.EtcdExit{Code: 2}}, time.Hour, false},
		"other members":    {harness.EtcdState{Manifest: true, PID: 7}, 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			members := silentCluster{until: time.Now().Add(c.silence)}
			differs, isPending, err := awaitReturn(t.Context(), members, []harness.Host{hostInState{state: c.state}}, otherMembers, nil)
			if err != nil || differs == "" || isPending != c.want {
				t.Errorf("%s: got %q and %v, want pending: %v", name, differs, err, c.want)
			}
		})
	}
}

// stalledCluster has one member that acknowledges nothing. Its etcd gets another state during the writes.
type stalledCluster struct {
	threeMembers
	host  *hostInState
	later harness.EtcdState
}

func (c stalledCluster) Select(context.Context, harness.Selector) ([]harness.Host, error) {
	return []harness.Host{c.host}, nil
}

func (c stalledCluster) Write(context.Context, string, int, []string) (int, error) {
	c.host.state = c.later
	return 0, context.DeadlineExceeded
}

func TestWritesArePendingOnlyIfNothingHasFailed(t *testing.T) {
	running := harness.EtcdState{Manifest: true, PID: 7}
	for later, want := range map[harness.EtcdState]time.Duration{
		running:                            waitTimeout,
		{Manifest: true, PID: 8, Exits: 1}: 0,
		{}:                                 0,
	} {
		var record harness.TrialRecord
		writeThrough(t.Context(), stalledCluster{host: &hostInState{state: running}, later: later}, &record, []string{"m1"})
		if record.PendingFor != want {
			t.Errorf("%v: got pending for %v, want %v", later, record.PendingFor, want)
		}
	}
}
