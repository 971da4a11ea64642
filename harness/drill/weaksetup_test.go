package drill

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/trial"
)

func TestAPodThatWasAlwaysVolatileIsNotRebooted(t *testing.T) {
	for _, c := range []struct {
		before, after string
		skipped       bool
	}{
		{staticpod.InVolatileDir, staticpod.InVolatileDir, true},
		{staticpod.WithoutVolume, staticpod.WithoutVolume, true},
		{"", staticpod.InVolatileDir, false},
		{"has a probe", "has a probe", false},
	} {
		ev := &harness.Evidence{Site: []harness.SiteHost{{Host: "m1", ProblemKind: harness.ProblemManifests, Problem: c.after}}}
		ev.Settings.Before.Hosts = map[string]harness.HostSettings{"m1": {Problem: c.before}}
		if why := whyNoReboot(trial.RestartEveryHost{}.Spec(), ev); (why != "") != c.skipped {
			t.Errorf("%+v: the reason is %q", c, why)
		}
	}
}
