package reports_test

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestQuotedOutputKeepsItsHostNamesInAnySentence(t *testing.T) {
	ev := &harness.Evidence{
		Site:      []harness.SiteHost{{Host: "m1", Names: "db-1"}},
		Procedure: harness.ProcedureRecord{Failed: "m1 said: no host m1 here", LastOutput: "no host m1 here"},
	}
	r := reports.New(ev, nil, nil, reports.Timings{})
	if got, want := r.WithHostNames(r.Procedure.Detail), "db-1 said: no host m1 here"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
