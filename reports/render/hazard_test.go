package render_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestInherentHazardTakesOneLineOnAScreen(t *testing.T) {
	screen := func(v harness.Verdict) string {
		r := restored()
		r.Findings = []harness.Finding{finding(harness.Hazard, v, "lease-terms-kept", strings.Repeat("a long detail ", 20))}
		return strings.ReplaceAll(render.Style{Brief: true, Width: 80}.Summary(r), "\n\n", "\n")
	}
	for _, v := range []harness.Verdict{harness.Violated, harness.Inconclusive} {
		if got := strings.Count(screen(v), "\n") - strings.Count(screen(harness.Held), "\n"); got != 1 {
			t.Errorf("%s: got %d lines for the hazard, want 1:\n%s", v, got, screen(v))
		}
	}
}

func TestInherentHazardHasDetailsOnlyIfVerboseOrStrict(t *testing.T) {
	r := restored()
	r.Findings = append(r.Findings, finding(harness.Hazard, harness.Violated, "lease-terms-kept", "its TTL was reset"))
	for _, strict := range []bool{false, true} {
		r.Strict = strict
		for format, text := range map[string]string{
			"screen": render.Style{Brief: true, Width: 300}.Summary(r), "verbose": render.Style{Width: 300}.Summary(r),
			"Markdown": render.Markdown(one(r)), "HTML": drillsPage(t, one(r)), "batch": render.Markdown(slices.Concat(one(r), one(r))),
		} {
			detailed := strict || format == "verbose"
			for part, want := range map[string]bool{"lease-terms-kept": true, "its TTL was reset": detailed, "lease revoke": detailed} {
				if got := strings.Contains(text, part); got != want {
					t.Errorf("%s, strict %v, has %q: got %v, want %v", format, strict, part, got, want)
				}
			}
		}
	}
}
