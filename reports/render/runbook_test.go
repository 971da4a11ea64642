package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestNotesComeFirstAndOmittedBlocksAreListed(t *testing.T) {
	r := violated()
	r.Runbook = harness.RunbookRecord{
		Notes:    []harness.RunbookNote{{Text: "the restore did nothing", Place: "r.md:9", Hosts: []string{"m1", "m2"}}},
		Omitted:  []harness.PagePart{{Place: "r.md:4", Text: "page-the-team", Reason: "skipped by a mark"}},
		StandIns: []harness.PagePart{{Place: "r.md:12", Text: "chown -R etcd data"}},
	}
	text := strings.Join(strings.Fields(render.Style{}.Summary(r)), " ")
	if note := strings.Index(text, "note r.md:9 on m1 and m2: the restore did nothing"); note < 0 || note > strings.Index(text, " outage ") {
		t.Errorf("the note is not before the figures: %s", text)
	}
	if want := "not run - r.md:4, skipped by a mark: page-the-team run in place of manual steps - r.md:12: chown -R etcd data"; !strings.Contains(text, want) {
		t.Errorf("it lacks %q: %s", want, text)
	}
}
