package drill

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// These tests stand for `var _` where an optional interface is not exported, and its package cannot import the implementation.

var _, _ portable = recovery.ClearPartition{}, recovery.AfterPowerCut{}

func TestFaultsSayWhichPartsMustFail(t *testing.T) {
	got := harness.NeededBy(fault.ChangeAddresses{}, fault.FailDisk{}, fault.Partition{})
	if want := (harness.Faultable{Address: true, Disk: true, Network: true}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTheSiteKnowsTheTimesOfItsBackups(t *testing.T) {
	m1 := sitetest.New("m1")
	s, before := sitetest.Build(t, time.Second, m1), time.Unix(0, 0).UTC()
	_, want := s.FetchBefore(t.Context(), m1, "/backup.db", before, 0)
	out, got := harness.FetchBackupBefore{To: "/backup.db"}.Do(t.Context(), s.Site, m1, before.Format(time.RFC3339))
	if want == nil || !strings.Contains(fmt.Sprint(out, got), want.Error()) {
		t.Errorf("got %+v and %v, want the site's own error: %v", out, got, want)
	}
}

func TestTheSiteStopsTheAPIServers(t *testing.T) {
	s := sitetest.Build(t, 0, sitetest.New("m1"))
	steps, err := recovery.EtcdSnapshotRestore{StopAPIServers: true}.Steps([]string{"m1"})
	if err != nil {
		t.Fatal(err)
	}
	doStep(t, steps, "stop the API servers", s, nil)
	if runs, known := s.Recorder.Evidence().Components["kube-apiserver"]; runs || !known {
		t.Errorf("kube-apiserver runs: %v, is known: %v; want it recorded as stopped", runs, known)
	}
}

func TestARealHostStopsAndRejoins(t *testing.T) {
	s, host := sitetest.Build(t, 0, sitetest.New("m1")), &supervised{}
	steps, err := recovery.AfterPowerCut{Damaged: "m1"}.StepsOnRealHosts([]string{"m1", "m2", "m3"})
	if err != nil {
		t.Fatal(err)
	}
	doStep(t, steps, "stop etcd on m1", s, host)
	doStep(t, steps, "start etcd on m1", s, host)
	if want := []string{"stop", realhost.OverridesPath, "start"}; !slices.Equal(host.calls, want) {
		t.Errorf("the host got %q, want %q", host.calls, want)
	}
}

func doStep(t *testing.T, steps []harness.Step, name string, s *sitetest.Site, on harness.Host) {
	t.Helper()
	at := slices.IndexFunc(steps, func(step harness.Step) bool { return step.Name == name })
	if at < 0 {
		t.Fatalf("there is no step %q", name)
	}
	if _, err := steps[at].Do.Do(t.Context(), s.Site, on, ""); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

// supervised is a real host that records the calls of its supervisor, and the uploaded paths.
type supervised struct {
	realhost.Host
	calls []string
}

func (*supervised) Name() string                      { return "m1" }
func (h *supervised) StartEtcd(context.Context) error { return h.record("start") }
func (h *supervised) StopEtcd(context.Context) error  { return h.record("stop") }

func (h *supervised) Upload(_ context.Context, path string, _ fs.FileMode, _ io.Reader) error {
	return h.record(path)
}

func (h *supervised) record(call string) error {
	h.calls = append(h.calls, call)
	return nil
}
