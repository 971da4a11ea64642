package render_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// drilledPlan has each kind of row, and its violated drill is the last.
func drilledPlan() (drills []render.Outcome) {
	plain, careful, careless := restored(), restored(), diagnosed()
	careful.Complication = &reports.Complication{Name: "backup-damaged", Text: "the backup is damaged", Outcome: reports.ComplicationStopped}
	careless.Complication = &reports.Complication{Name: "backup-missing", Text: "the backup is missing", Outcome: reports.ComplicationLost}
	for _, r := range []reports.Report{plain, careful, careless} {
		r.Scenario = "quorum-lost"
		r.Batch = &harness.Batch{
			NotTried:       map[harness.Complication]string{"disk-full": "the hosts share a disk"},
			WithoutRunbook: []string{"member-lost"},
		}
		drills = append(drills, one(r)...)
	}
	return drills
}

func rehearsalPage(t *testing.T, r reports.Rehearsal, broke error) string {
	t.Helper()
	var b strings.Builder
	NewWithT(t).Expect(render.RehearsalHTML(&b, r, broke)).To(Succeed())
	return b.String()
}

func violatedSearchPage(t *testing.T) string {
	t.Helper()
	search := reports.Search{Verdict: harness.Violated, Runtime: "process", EtcdVersion: "3.6.0", Seed: 1000, Took: 57_000, Held: 1}
	search.Violations = []reports.SearchViolation{{
		Check: "restart-keeps-members", Detail: "after m3 went off and on, as by a power failure, etcd on m3 exited with status 2",
		Seed: 1000, Members: 3, Events: []string{"change-peer-url m1", "lose-host m1"},
		Original: 10, Candidates: 17, Minimal: true, Replays: 4, Reproduced: 4, Report: violated(),
	}}
	search.Violations[0].Report.Rerun = "firedrill chaos --replay schedule.yaml --runtime process"
	var b strings.Builder
	NewWithT(t).Expect(render.SearchHTML(&b, search)).To(Succeed())
	return b.String()
}

// textBefore returns the words of a page before the first occurrence of a tag.
func textBefore(page, tag string) string {
	page, _, _ = strings.Cut(body(page), tag)
	return strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, " ")), " ")
}

func TestAPlansPageHasOneTableWithTheViolatedFirst(t *testing.T) {
	g := NewWithT(t)
	page := drillsPage(t, drilledPlan())
	g.Expect(textBefore(page, "</table>")).To(MatchRegexp(strings.Join([]string{
		"quorum-lost with backup-missing failed DATA LOST: ",
		"quorum-lost passed",
		"quorum-lost with backup-damaged passed stops safely.* – –",
		"quorum-lost with disk-full not tested the hosts share a disk",
		"1 other disaster no runbook member-lost",
	}, ".*")))
	g.Expect(page).To(ContainSubstring(`<a href="#drill-3">quorum-lost with backup-missing</a>`))
	g.Expect(page).NotTo(ContainSubstring("with complications"))
}

func TestAPlansTableHasReservationsAndTellsRunsApart(t *testing.T) {
	first, second := restored(), restored()
	second.Seed = 77
	second.Unfit = []string{"the machine stalled"}
	page := drillsPage(t, append(one(first), one(second)...))
	NewWithT(t).Expect(textBefore(page, "</table>")).To(MatchRegexp(", seed 77 passed .*timing is unreliable"))
}

func TestARehearsalsPageBeginsWithItsAnswer(t *testing.T) {
	g := NewWithT(t)
	golden(t, "rehearsal.html", body(rehearsalPage(t, goodRehearsal(), nil)), 0)
	events, failing, unjudged := goodRehearsal(), goodRehearsal(), goodRehearsal()
	events.OnlyEvents, failing.Verdict, unjudged.Verdict = true, harness.Violated, harness.Inconclusive
	for want, page := range map[string]string{
		"Passed .* Warning: the snapshot contains only":                                    rehearsalPage(t, events, nil),
		"Failed .* restored, but a check failed":                                           rehearsalPage(t, failing, nil),
		"Inconclusive .* could not determine":                                              rehearsalPage(t, unjudged, nil),
		"could not confirm that the backup restores .* snapshot-whole: .* Hint: unpack it": rehearsalPage(t, badRehearsal(), nil),
		"Broke .* the bucket does not answer":                                              rehearsalPage(t, reports.Rehearsal{}, errors.New("the bucket does not answer")),
	} {
		g.Expect(textBefore(page, "<h2>")).To(MatchRegexp(want))
	}
}

func TestASafeStopDoesNotCallDestroyedDataIntact(t *testing.T) {
	stopped := drilledPlan()[1].Report
	stopped.Scenario = "data-lost"
	headline, _, _ := strings.Cut(render.Style{}.Summary(stopped), "PASSED")
	NewWithT(t).Expect(headline).To(And(ContainSubstring("stopped safely"), Not(ContainSubstring("intact"))))
}
