package sections

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/reports"
)

func TestRedundancyExcludesTheHarnessOverhead(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*reports.Report)
		want   string
	}{
		"a disaster that no client notices": {func(*reports.Report) {}, "28.00 s"},
		"the detection counts":              {func(r *reports.Report) { r.Moments["detected"] = 12_000 }, "29.00 s"},
		"a team waits for nobody":           {func(r *reports.Report) { r.GameDay = &reports.GameDay{} }, "54.00 s"},
	} {
		r := reports.Report{
			Moments: map[string]int64{"struck": 10_000, "took-effect": 11_000, "procedure-began": 36_000},
			Phases:  reports.Phases{Redundancy: 28_000}, Steps: []reports.Step{{}},
		}
		c.change(&r)
		if got := redundancyOf(r).Value; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
