package sections

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestShortResultsAndRecordsSayHowTheDrillDiffered(t *testing.T) {
	const departure = "The drill does not start the service shop"
	var r reports.Report
	r.Runbook.Notes = []harness.RunbookNote{{Text: departure + "."}, {Place: "restore.sh:3", Text: "It asks a question."}}

	const want = "1 note about the drill: " + departure + "; 1 note about the runbook"
	if got := Reservations(Result{}, r); !strings.Contains(got, want) {
		t.Errorf("got the reservations %q, want %q", got, want)
	}
	if got := drillExercise(r, "").Notes; !slices.Contains(got, departure) {
		t.Errorf("got the record's notes %q, want %q", got, departure)
	}
}

func TestALongNoteOnTheDrillDoesNotHideTheNext(t *testing.T) {
	const want = "The drill does not start the service shop"
	var r reports.Report
	r.Runbook.Notes = []harness.RunbookNote{{Text: strings.Repeat("long ", maxScreenLacks)}, {Text: want}}
	if got := Reservations(Result{}, r); !strings.Contains(got, want) {
		t.Errorf("got the reservations %q, want %q", got, want)
	}
}
