package drill

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func TestStoredEvidenceKeepsTheAcceptedHazards(t *testing.T) {
	d := &drill{
		opts: Options{AcceptedHazards: []string{"backups-spread", "no-alarms"}},
		scenario: harness.Scenario{
			Promises: []harness.Check{check.NoAlarms{}},
			Hazards:  []harness.Check{check.BackupsSpread{}, check.CachesFresh{}},
		},
	}
	checks, err := d.storedChecks()
	if err != nil {
		t.Fatal(err)
	}

	text, err := json.Marshal(checks)
	if err != nil {
		t.Fatal(err)
	}
	ev := &harness.Evidence{Strict: true}
	if err := json.Unmarshal(text, &ev.Checks); err != nil {
		t.Fatal(err)
	}

	report, err := Judge(ev)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range report.Findings {
		if want := f.Check == "backups-spread"; f.Accepted != want {
			t.Errorf("%s %s: got accepted = %t, want %t", f.Kind, f.Check, f.Accepted, want)
		}
	}
	if want := " --strict --accept-hazard backups-spread"; !strings.HasSuffix(report.Rerun, want) {
		t.Errorf("got the command %q, want it to end with %q", report.Rerun, want)
	}
}

func TestTheResetOfLeasesNeedsNoWaiver(t *testing.T) {
	lease := []harness.Check{check.LeaseTermsKept{}}
	for want, d := range map[string]*drill{
		"note":    {scenario: harness.Scenario{Hazards: lease}},
		"promise": {scenario: harness.Scenario{Promises: lease}},
	} {
		checks, err := d.storedChecks()
		if err != nil {
			t.Fatal(err)
		}
		report, err := Judge(&harness.Evidence{Strict: true, Checks: checks})
		if err != nil {
			t.Fatal(err)
		}
		if f := report.Findings[0]; string(f.Kind) != want || f.CountsAsPromise(true) != (want == "promise") {
			t.Errorf("got %+v, want a %s", f, want)
		}
	}
}
