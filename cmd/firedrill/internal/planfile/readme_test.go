package planfile

import (
	"regexp"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/starter"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// symptoms has the words by which the outage page describes each disaster.
var symptoms = map[string]string{
	"quorum-lost":          "Quorum is lost",
	"data-lost":            "No member has usable data",
	"member-lost":          "has lost its disk",
	"member-corrupt":       "return different data",
	"member-unstartable":   "does not start",
	"certificates-expired": "has expired",
	"addresses-changed":    "new addresses",
	"prefix-deleted":       "keys were deleted",
	"disk-full":            "no space left",
	"quota-exceeded":       "database space exceeded",
}

func TestOutagePageHasARowForEachDisaster(t *testing.T) {
	all := []string{"restore.sh", "rebuild.sh", "replace-member.sh", "free-quota.sh"}
	for _, scripts := range [][]string{all, all[:1], all[2:3]} {
		for _, job := range []*StarterJob{nil, {InstallCommand: Installer}} {
			draft := Draft{StarterJob: job}
			for _, file := range scripts {
				draft.Runbooks = append(draft.Runbooks, Runbook{Runbook: starter.Runbook{File: file}})
			}
			page, err := draft.readme()
			if err != nil {
				t.Fatal(err)
			}
			checkOutagePage(t, draft, string(page))
		}
	}
}

func checkOutagePage(t *testing.T, draft Draft, page string) {
	t.Helper()
	for _, disaster := range scenarios.Disasters() {
		symptom := symptoms[disaster.Name]
		row := regexp.MustCompile(`(?m)^\| [^|\n]*` + symptom + `[^|\n]* \| [^|\n]+ \| [^|\n]+ \|$`)
		if symptom == "" || !row.MatchString(page) {
			t.Errorf("got no row for %s, want one with %q", disaster.Name, symptom)
		}
	}
	for _, script := range regexp.MustCompile(`\./([\w-]+\.sh)`).FindAllStringSubmatch(page, -1) {
		if !draft.HasScript(script[1]) {
			t.Errorf("the page names %s, which the plan lacks", script[1])
		}
	}
	for _, link := range regexp.MustCompile(`\]\(#(.+?)\)`).FindAllStringSubmatch(page, -1) {
		if heading := "## " + strings.ReplaceAll(link[1], "-", " ") + "\n"; !strings.Contains(strings.ToLower(page), heading) {
			t.Errorf("the page links to #%s, but has no such heading", link[1])
		}
	}
	if strings.Contains(page, Installer) {
		t.Errorf("the page explains %s, want only what an outage needs", Installer)
	}
}
