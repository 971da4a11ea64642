package recoverer

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

func TestTheReasonOfARefusalComesBeforeItsLocation(t *testing.T) {
	s := sitetest.Build(t, 0)
	p := Procedure{Site: s.Site, Recorder: s.Recorder, Failure: Failure{Where: "lib.sh:3, called from r.sh:9 (exit 77)"}}
	got := p.refusalOf(harness.StepRecord{Output: harness.Output{Stdout: "Inspecting.\nThe cluster is healthy.\n"}})
	if want := "The cluster is healthy; at " + p.Failure.Where; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
