package render_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestThePlanOfALargeProjectFitsAScreen(t *testing.T) {
	long := strings.Repeat("word ", 15)
	p := render.DrillsPlan{
		Drills:    []render.PlannedDrill{{Scenario: "quorum-lost"}},
		RealHosts: []reports.PlanPart{{Kind: "cluster"}},
		Checks:    []reports.PlannedChecks{{Promises: strings.Fields(strings.Repeat("every-member-serves ", 20))}},

		Summary: []reports.PlanFact{{Name: "cluster", Values: []string{long, long, long}}}}
	w := reports.PlanWarning{Problem: "the hosts lack", Hint: long}
	for i := range 12 {
		w.Items = append(w.Items, reports.PlanItem{Name: fmt.Sprint("program-", i), Places: []string{"roles/etcd/tasks/main.yml:9"}})
	}
	p.Warnings = []reports.PlanWarning{w, w, w}
	for _, width := range []int{80, 100} {
		text := render.Style{Brief: true, Width: width}.DrillsPlan(p)
		if strings.Count(text, "\n") > 25 || strings.Count(text, "hint:") != len(p.Warnings) {
			t.Errorf("at %d columns, want all warnings in 25 lines, got\n%s", width, text)
		}
	}
}

func TestTheRuntimeAndTheTimeGiveWayToWarnings(t *testing.T) {
	p := render.DrillsPlan{Runtime: "container", Drills: []render.PlannedDrill{{Scenario: "quorum-lost"}}, RealHosts: []reports.PlanPart{{Kind: "cluster"}}}
	for range 10 {
		p.Warnings = append(p.Warnings, reports.PlanWarning{Problem: "the hosts lack", Hint: "install it", Items: []reports.PlanItem{{Name: "jq"}}})
	}
	if text := (render.Style{Brief: true, Width: 80}).DrillsPlan(p); strings.Count(text, "\n") > 25 {
		t.Errorf("want at most 25 lines, got\n%s", text)
	}
}
