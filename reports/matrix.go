package reports

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// VersionTally counts the verdicts of one scenario on one etcd version.
type VersionTally struct {
	Scenario string `json:"scenario"`
	Etcd     string `json:"etcd_version"` // the initial version; lists the hosts if their versions differed
	Drills   int    `json:"drills"`
	Held     int    `json:"held"`
	Violated int    `json:"violated"`
	// Checks names the checks that kept a drill from passing.
	Checks []string `json:"checks,omitempty"`
}

// CountVersions counts drills by scenario and version, in the order of their first drills.
func CountVersions(drills []Report) (all []VersionTally) {
	for _, r := range drills {
		etcd := r.EtcdVersion
		if len(r.VersionsBefore) > 0 {
			etcd = spread(r.VersionsBefore)
		}
		at := slices.IndexFunc(all, func(t VersionTally) bool { return t.Scenario == r.Scenario && t.Etcd == etcd })
		if at < 0 {
			at = len(all)
			all = append(all, VersionTally{Scenario: r.Scenario, Etcd: etcd})
		}
		all[at].add(r)
	}
	return all
}

func (t *VersionTally) add(r Report) {
	t.Drills++
	switch r.Verdict {
	case harness.Held:
		t.Held++
		return
	case harness.Violated:
		t.Violated++
	}
	for _, f := range r.Findings {
		decides := f.Kind == harness.Premise || f.CountsAsPromise(r.Strict)
		if f.Verdict == r.Verdict && decides && !slices.Contains(t.Checks, f.Check) {
			t.Checks = append(t.Checks, f.Check)
		}
	}
}
