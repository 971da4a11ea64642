package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestTheLastErrorOfAChangedApplicationIsQuoted(t *testing.T) {
	ev := &harness.Evidence{
		Applications: []harness.ApplicationRecord{{Name: "orders"}},
		Journals:     []harness.Journal{{Stage: harness.AfterRecovery, Unit: "patroni", LastError: "the timelines have diverged"}},
	}
	for kind, want := range map[harness.ApplicationChangeKind]bool{harness.OutputChanged: true, harness.OutputAccepted: false} {
		applications := []reports.Application{{Name: "orders", Changed: &harness.ApplicationChange{Kind: kind}}}
		completeApplications(ev, applications)
		if got := applications[0].LastError; (got != nil) != want {
			t.Errorf("after a change of the kind %s, got the last error %v; want one: %v", kind, got, want)
		}
	}
}
