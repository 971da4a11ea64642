package drill

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
)

func TestAPodThatWasAlwaysVolatileIsNotRebooted(t *testing.T) {
	for _, c := range []struct {
		before, after     string
		volatile, skipped bool
	}{
		{"uses /tmp", "uses /tmp", true, true},
		{"", "uses /tmp", true, false},
		{"has a probe", "has a probe", false, false},
	} {
		ev := &harness.Evidence{Site: []harness.SiteHost{{Host: "m1", ProblemKind: harness.ProblemManifests, Problem: c.after, VolatileData: c.volatile}}}
		ev.Settings.Before.Hosts = map[string]harness.HostSettings{"m1": {Problem: c.before}}
		if why := whyNoReboot(trial.RestartEveryHost{}.Spec(), ev); (why != "") != c.skipped {
			t.Errorf("%+v: the reason is %q", c, why)
		}
	}
}
