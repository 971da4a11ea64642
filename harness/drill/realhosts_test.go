package drill

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func planOnSystemd(t *testing.T, name string, o Options) (plan, Options) {
	t.Helper()
	o.Cluster = "systemd"
	p, err := variant{recover: emptyRunbook(t), options: o}.plan(disaster(t, name))
	if err != nil {
		t.Fatal(err)
	}
	return p, o
}

func TestLightTrafficDoesNotLowerTheRequiredBump(t *testing.T) {
	g := NewWithT(t)
	p, _ := planOnSystemd(t, "data-lost", Options{})
	g.Expect(p.traffic.Rate).To(Equal(lightRate))
	g.Expect(p.scenario.Hazards).To(ContainElement(check.BumpCoversInterval{Rate: harness.KubernetesTraffic.Rate}))

	p, _ = planOnSystemd(t, "data-lost", Options{Promises: []harness.Check{check.LossWithinPolicy{Interval: 1}}})
	g.Expect(p.traffic.Rate).To(Equal(harness.KubernetesTraffic.Rate), "a sweep keeps its traffic")

	p, _ = planOnSystemd(t, "data-lost", Options{Rate: 500})
	g.Expect(p.traffic.Rate).To(Equal(500))
	g.Expect(p.scenario.Hazards).To(ContainElement(check.BumpCoversInterval{}), "the user's rate counts")
}

func TestAnOlderBackupIsOmittedOnlyIfItCannotMatter(t *testing.T) {
	elsewhere := &harness.Batch{OmitsRetention: true}
	for _, c := range []struct {
		disaster string
		options  Options
		want     bool
	}{
		{"member-lost", Options{Batch: elsewhere}, false},
		{"member-lost", Options{}, true},
		{"member-lost", Options{Batch: &harness.Batch{}}, true},
		{"member-lost", Options{Batch: elsewhere, Complication: harness.BackupMissing}, true},
		{"data-lost", Options{Batch: elsewhere}, true},
		{"quorum-lost", Options{Batch: elsewhere}, true},
		{"prefix-deleted", Options{Batch: elsewhere}, true},
	} {
		p, o := planOnSystemd(t, c.disaster, c.options)
		p.layout.Job = &layout.BackupJob{}
		if !p.needsOlderBackup(o) {
			t.Errorf("%s: the user's own job runs only once before the fault, want twice", c.disaster)
		}
		if p.layout.Job.Starter = true; p.needsOlderBackup(o) != c.want {
			t.Errorf("%s with the batch %+v and the complication %q: got %t, want %t", c.disaster, o.Batch, o.Complication, !c.want, c.want)
		}
	}
}

func TestTheRevisionGapIsWrittenOnlyIfARestoreMayPass(t *testing.T) {
	for name, want := range map[string]bool{"data-lost": true, "quorum-lost": true, "prefix-deleted": true, "member-lost": false} {
		d := newDrill(planOnSystemd(t, name, Options{}))
		if name == "quorum-lost" { // as with --expect-loss survivor=m1
			d.scenario.Promises = []harness.Check{check.CutAtSurvivor{Host: "m1"}}
		}
		d.applications = []application{&declaredApplication{}}
		if got := d.needsRevisionGap(); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}
