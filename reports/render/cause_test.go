package render_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// diagnosed is a violated drill on real hosts with a cause, a consequence and a promise that could not be tried.
func diagnosed() reports.Report {
	r := violated()
	r.Cluster, r.RealHosts = "./nodes", []reports.RealHost{{Host: "m2", Names: []string{"db-2"}, Member: "db-2"}}
	r.Findings = append(r.Findings,
		finding(harness.Promise, harness.Violated, "as-safe-as-before", "on m2, force-new-cluster is true"),
		finding(harness.Promise, harness.Inconclusive, "restart-keeps-members", "the trial did not run"))
	r.Cause = &reports.Cause{
		Text: "force-new-cluster stays in a drop-in on db-2.", Remedy: "Remove the drop-in.", Check: "as-safe-as-before",
		Step: 4, Command: "tee force.conf", Host: "db-2", Place: "restore.sh:33", File: "./ops/restore.sh", Line: 33,
	}
	return r
}

func lacking(r reports.Report, fatal bool) reports.Report {
	r.Lacks = []reports.Lack{{Name: "kubectl", Place: "restore.sh:7", Fatal: fatal, Text: "The drill has no program kubectl on db-2.", Remedy: "Install it."}}
	return r
}

// beginnings returns each format of a drill up to its figures.
func beginnings(t *testing.T, r reports.Report) map[string]string {
	t.Helper()
	var junit strings.Builder
	if err := render.JUnit(&junit, one(r)); err != nil {
		t.Fatal(err)
	}
	_, page, _ := strings.Cut(drillsPage(t, one(r)), "<article")
	all := map[string]string{
		"screen": render.Style{Brief: true}.Summary(r), "text": render.Style{}.Summary(r),
		"Markdown": render.Markdown(one(r)), "HTML": page, "JUnit": junit.String(),
	}
	for format, text := range all {
		if format == "screen" && r.Verdict == harness.Held {
			continue // its figures come before its verdict
		}
		all[format] = text[:strings.Index(strings.ToLower(text), "outage")]
	}
	return all
}

func TestEveryFormatBeginsWithTheCause(t *testing.T) {
	for name, c := range map[string]struct {
		report reports.Report
		want   []string // in this order
	}{
		"a mistake": {diagnosed(), []string{
			"force-new-cluster stays", "restore.sh:33 on db-2", "tee force.conf", "Remove the drop-in.",
			"as-safe-as-before", "; 1 check not evaluated",
		}},
		"a fatal lack":       {lacking(inconclusive(), true), []string{"no program kubectl", "restore.sh:7", "Install it."}},
		"a tolerated lack":   {lacking(restored(), false), []string{"writes were lost", "lack kubectl (restore.sh:7)"}},
		"harm beside a lack": {lacking(diagnosed(), true), []string{"force-new-cluster stays", "lack kubectl (restore.sh:7)"}},
	} {
		for format, text := range beginnings(t, c.report) {
			rest := text
			var found bool
			for _, want := range c.want {
				if _, rest, found = strings.Cut(rest, want); !found {
					t.Errorf("%s as %s: %q is missing or out of order in\n%s", name, format, want, text)
					break
				}
			}
		}
	}
}

func TestOnlyAScreenLeavesOutTheFindingBehindACause(t *testing.T) {
	for format, text := range beginnings(t, diagnosed()) {
		if got, want := strings.Contains(text, "as-safe-as-before: on db-2,"), format != "screen"; got != want {
			t.Errorf("%s has the finding: got %v, want %v in\n%s", format, got, want, text)
		}
	}
}

func TestViolatedResultFitsAScreen(t *testing.T) {
	long := strings.Repeat("a long explanation ", 100)
	for name, r := range map[string]reports.Report{"drill": diagnosed(), "facts": crowded(diagnosed()), "game day": played(t, gameDay())[0].Report} {
		r = lacking(r, false)
		r.Verdict, r.Cause = harness.Violated, &reports.Cause{Text: long, Remedy: long, Command: long, Place: "r.sh:1", Check: "promise-0"}
		r.Rerun += strings.Repeat(" --arg value", 20)
		for i := range 30 {
			r.Findings = append(r.Findings, finding(harness.Promise, harness.Violated, fmt.Sprint("promise-", i), long))
			r.Runbook.Notes = append(r.Runbook.Notes, harness.RunbookNote{Text: long})
		}
		for _, width := range []int{80, 100, 200} {
			text := render.Style{Brief: true, Width: width}.Summary(r)
			expectAScreen(t, text, width)
			if !strings.Contains(text, r.Directory) {
				t.Errorf("%s at %d columns lacks the evidence:\n%s", name, width, text)
			}
		}
	}
}

func expectAScreen(t *testing.T, text string, width int) {
	t.Helper()
	rows := 0
	for line := range strings.Lines(text) {
		rows += 1 + max(len([]rune(line))-2, 0)/width
	}
	if rows > 25 {
		t.Errorf("at %d columns: got %d rows, want at most 25:\n%s", width, rows, text)
	}
}

func TestAnnotationPointsAtTheLineFromTheRepositorysRoot(t *testing.T) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for workspace, file := range map[string]string{"": "ops/restore.sh", here: "ops/restore.sh", filepath.Dir(here): "render/ops/restore.sh"} {
		t.Setenv("GITHUB_WORKSPACE", workspace)
		var got strings.Builder
		if err := render.GitHubAnnotations(&got, one(diagnosed())); err != nil {
			t.Fatal(err)
		}
		if want := "::error file=" + file + ",line=33,title=FAILED%3A etcd-snapshot-restore::force-new-cluster stays"; !strings.HasPrefix(got.String(), want) {
			t.Errorf("got %q, want it to begin with %q", got.String(), want)
		}
	}
}
