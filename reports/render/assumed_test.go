package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestEveryFormatOfAPassSaysWhatItAssumed(t *testing.T) {
	r := reports.Report{Scenario: "data-lost", Verdict: harness.Held, Assumed: []string{"a prepared replacement", "a simulated kubelet"}}
	drills := []render.Outcome{{Scenario: r.Scenario, Report: r}}
	var html, junit strings.Builder
	if err := render.HTML(&html, drills); err != nil {
		t.Fatal(err)
	}
	if err := render.JUnit(&junit, drills); err != nil {
		t.Fatal(err)
	}
	for format, text := range map[string]string{
		"text": render.Style{}.Summary(r), "screen": render.Style{Brief: true}.Summary(r), "batch": render.Style{}.Short(r),
		"Markdown": render.Markdown(drills), "HTML": html.String(), "JUnit": junit.String(),
	} {
		text = strings.ReplaceAll(text, "</li>\n<li>", "; ")
		if got := strings.Count(text, "a prepared replacement; a simulated kubelet"); got != 1 {
			t.Errorf("%s: got the assumptions %d times, want once", format, got)
		}
	}
}
