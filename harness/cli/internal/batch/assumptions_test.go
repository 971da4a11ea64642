package batch

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/reports"
)

func TestAnAssumptionIsListedWithItsDrills(t *testing.T) {
	hosts := []reports.RealHost{{Host: "m1", Names: []string{"kv1"}}}
	var assumptions Assumptions
	var remaining []string
	for _, r := range []reports.Report{
		{Scenario: "a", Seed: 1, Assumed: []string{"rare", "usual", "stubs on m1", "port 1", "port 2"}},
		{Scenario: "a", Seed: 2, Assumed: []string{"usual", "stubs on m1"}},
		{Scenario: "b", Assumed: []string{"stubs on m1", "its own"}},
		{Scenario: "c", Assumed: []string{"usual", "stubs on m1"}, VersionMismatch: &reports.VersionMismatch{}},
	} {
		r.RealHosts = hosts
		shown := assumptions.collect(r)
		remaining = append(remaining, shown.Assumed...)
		if shown.VersionMismatch != nil {
			t.Errorf("%s: got a warning about the version, want only the assumption", r.Scenario)
		}
	}

	const want = `
assumed in every drill that passed
  - stubs on kv1
assumed in every drill that passed, except b
  - usual
assumed in a, seed 1
  - rare
  - port 1
  - port 2
`
	if diff := cmp.Diff(want, assumptions.List()); diff != "" {
		t.Errorf("the list (- want, + got):\n%s", diff)
	}
	if got := strings.Join(remaining, "; "); got != "its own" {
		t.Errorf("the drills print %q themselves, want %q", got, "its own")
	}
}

func TestOnlyCountsAndSizesAreMerged(t *testing.T) {
	for _, c := range []struct{ first, second, want string }{
		{"only 1.2 MiB, too small", "only 980 KiB, too small", "only 980 KiB to 1.2 MiB, too small"},
		{"(the job removed 9 of 30)", "(the job removed 10 of 30)", "(the job removed 9 to 10 of 30)"},
		{"a replacement for db-1", "a replacement for db-2", ""},
		{"etcd 3.5.1 (unknown)", "etcd 3.5.2 (unknown)", ""},
		{"a name resolves to 10.0.0.1", "a name resolves to 10.0.0.2", ""},
	} {
		got := ""
		if withoutNumbers(c.first) == withoutNumbers(c.second) {
			got = withRanges([]string{c.first, c.second})
		}
		if got != c.want {
			t.Errorf("%q and %q: got %q, want %q", c.first, c.second, got, c.want)
		}
	}
}
