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
		opts: Options{AcceptedHazards: []string{"lease-terms-kept", "no-alarms"}},
		scenario: harness.Scenario{
			Promises: []harness.Check{check.NoAlarms{}},
			Hazards:  []harness.Check{check.LeaseTermsKept{}, check.CachesFresh{}},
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
		if want := f.Check == "lease-terms-kept"; f.Accepted != want {
			t.Errorf("%s %s: got accepted = %t, want %t", f.Kind, f.Check, f.Accepted, want)
		}
	}
	if want := " --strict --accept-hazard lease-terms-kept"; !strings.HasSuffix(report.Rerun, want) {
		t.Errorf("got the command %q, want it to end with %q", report.Rerun, want)
	}
}
