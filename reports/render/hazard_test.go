package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// withHazard returns a report with one promise that held, and one hazard that is present.
func withHazard(check string, strict, accepted bool) reports.Report {
	hazard := finding(harness.Hazard, harness.Violated, check, "it was seen")
	hazard.Accepted = accepted

	r := restored()
	r.Findings = []harness.Finding{finding(harness.Promise, harness.Held, "members-are", "m1"), hazard}
	r.Strict = strict
	r.Verdict = harness.Judge(r.Findings, strict)
	return r
}

// formatsOf returns a report in each format, by the format's name.
func formatsOf(t *testing.T, r reports.Report) map[string]string {
	return map[string]string{
		"screen":   render.Style{Brief: true, Width: 400}.Summary(r),
		"verbose":  render.Style{Width: 400}.Summary(r),
		"Markdown": render.Markdown(one(r)),
		"HTML":     drillsPage(t, one(r)),
	}
}

func TestTheResetOfLeasesIsNoWeaknessOfTheProcedure(t *testing.T) {
	for _, strict := range []bool{false, true} {
		for format, text := range formatsOf(t, withHazard("lease-terms-kept", strict, false)) {
			shown := strict || format == "verbose" || format == "HTML"
			for part, want := range map[string]bool{
				"lease-terms-kept":                 shown,
				"--accept-hazard lease-terms-kept": strict,
				"Risks that remain":                false,
				"hazard present":                   false,
				"The drill failed":                 false,
			} {
				if got := strings.Contains(text, part); got != want {
					t.Errorf("%s, strict %t, has %q: got %t, want %t", format, strict, part, got, want)
				}
			}
		}
	}
}

func TestAStrictDrillSaysHowToFixOrAcceptAHazard(t *testing.T) {
	r := withHazard("revisions-unique", true, false)
	formats := formatsOf(t, r)
	formats["narrow screen"] = strings.Join(strings.Fields(render.Style{Brief: true, Width: 80}.Summary(r)), " ")
	for format, text := range formats {
		for _, want := range []string{"--bump-revision", "--accept-hazard revisions-unique"} {
			if !strings.Contains(text, want) {
				t.Errorf("%s: want %q, got:\n%s", format, want, text)
			}
		}
	}
}

func TestAnAcceptedHazardStaysVisible(t *testing.T) {
	for _, check := range []string{"revisions-unique", "lease-terms-kept"} {
		for format, text := range formatsOf(t, withHazard(check, true, true)) {
			text = strings.ToLower(text)
			if !strings.Contains(text, check) || !strings.Contains(text, "accepted") || strings.Contains(text, "--accept-hazard") {
				t.Errorf("%s: want %s as accepted and no advice to accept it, got:\n%s", format, check, text)
			}
		}
	}
}

func TestANoteAsksForNoWaiver(t *testing.T) {
	r := withHazard(harness.LeaseNote, true, false)
	r.Findings[1].Kind = harness.Note
	r.Verdict = harness.Judge(r.Findings, true)
	if r.Verdict != harness.Held {
		t.Errorf("got the verdict %s, want held", r.Verdict)
	}
	for format, text := range formatsOf(t, r) {
		if !strings.Contains(text, harness.LeaseNote) || strings.Contains(text, "accept") || strings.Contains(text, "hazard present") {
			t.Errorf("%s: want the note, and nothing about accepting it, got:\n%s", format, text)
		}
	}
}
