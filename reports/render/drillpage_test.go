package render_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// scripted is a passed drill of a script that has a library.
func scripted() reports.Report {
	r := restored()
	r.Scenario = "member-lost (kv2 is lost), booted replacement"
	r.Assumed = []string{"a prepared replacement for kv2", "a database of only 2 MiB, too small to test timeouts"}
	r.Sources = []reports.Source{
		{Name: "restore.sh", Text: "fetch_snapshot\n"},
		{Name: "lib/load.bash", Text: "set -e\n"},
		{Name: "lib/host/data.bash", Text: "mv new data\n"},
	}

	add := func(place, command string, fromMS, toMS int64) {
		period := harness.Period{From: time.Duration(fromMS) * time.Millisecond, To: time.Duration(toMS) * time.Millisecond}
		r.Runbook.Times = append(r.Runbook.Times, harness.LineTime{Place: place, Command: command, Took: period.To - period.From})
		r.Runbook.Periods = append(r.Runbook.Periods, []harness.Period{period})
	}
	add("restore.sh:31", "fetch_snapshot <b>", 21420, 22920)
	add("restore.sh:33", "choose_hosts", 22920, 23020)
	add("restore.sh:43", "start_cluster", 23020, 26620)
	add("ops/restore.sh:44", "etcdctl endpoint health --cluster"+strings.Repeat(" --command-timeout 5s", 9), 26620, 27905)
	return r
}

// unfolded returns the text of a page that a reader sees without a click.
func unfolded(page string) string {
	page = regexp.MustCompile(`(?s)<title.*?</title>|<desc.*?</desc>`).ReplaceAllString(body(page), "")

	var visible strings.Builder
	depth := 0
	for _, part := range strings.SplitAfter(page, ">") {
		if depth == 0 {
			visible.WriteString(part)
		}
		if strings.HasSuffix(part, "</summary>") {
			depth++
		} else if strings.HasSuffix(part, "</details>") {
			depth--
		}
	}
	return textBefore(visible.String(), "</html>")
}

func TestAPassBeginsWithThreeFiguresAndTheTimeline(t *testing.T) {
	g := NewWithT(t)
	page := drillsPage(t, one(scripted()))

	beginning, _, _ := strings.Cut(page, `<svg class="chart"`)
	g.Expect(strings.Count(beginning, `<dd class="value`)).To(Equal(3))
	g.Expect(unfolded(beginning)).To(MatchRegexp(`writes were lost\. .*2 assumptions .*Recovery time 6.42 s .*Lost writes 1,861 .*Redundancy 7.52 s`))

	for _, folded := range []string{"Detected", "a leader was elected", "a prepared replacement", "lib/load.bash"} {
		g.Expect(page).To(ContainSubstring(folded))
		g.Expect(unfolded(page)).NotTo(ContainSubstring(folded))
	}
}

func TestAPlansPageCountsTheAssumptionsOfAFoldedPass(t *testing.T) {
	page := drillsPage(t, append(one(scripted()), one(violated())...))
	NewWithT(t).Expect(unfolded(page)).To(ContainSubstring("2 assumptions"))
}

func TestFiguresThatAreNotTimesStayVisible(t *testing.T) {
	r := disturbed()
	r.Skipped = []string{"bump the revision"}
	r.Unfit = []string{"the machine stalled"}
	NewWithT(t).Expect(unfolded(drillsPage(t, one(r)))).To(MatchRegexp(`the machine stalled.* Timeline .*was skipped.* Pods `))
}

func TestAFigureThatWasNotObservedStandsOut(t *testing.T) {
	withoutBackup := restored()
	withoutBackup.Verdict = harness.Violated
	withoutBackup.Findings = []harness.Finding{finding(harness.Promise, harness.Violated, "backup-job-delivers", "no backup")}

	safeStop := violated()
	safeStop.Verdict = harness.Held
	safeStop.Complication = &reports.Complication{Name: "backup-damaged", Text: "the backup is damaged", Outcome: reports.ComplicationStopped}

	value := regexp.MustCompile(`<dd class="value ([^"]*)">([^<]*)`)
	for name, c := range map[string]struct {
		report reports.Report
		want   string
	}{
		"nothing":     {reports.Report{Scenario: "x"}, "none unknown: not observed; none unknown: unknown; none unknown: not confirmed"},
		"a failure":   {violated(), "none bad: not recovered; none unknown: unknown; none unknown: not confirmed"},
		"a safe stop": {safeStop, "none unknown: stopped safely; none unknown: unknown; none unknown: not confirmed"},
		"no disaster": {withoutBackup, "none unknown: not tested"},
	} {
		var got []string
		for _, match := range value.FindAllStringSubmatch(drillsPage(t, one(c.report)), 3) {
			got = append(got, match[1]+": "+match[2])
		}
		NewWithT(t).Expect(strings.Join(got, "; ")).To(Equal(c.want), name)
	}
}

func TestTheTimelineNamesTheLongestSteps(t *testing.T) {
	withoutPeriods := scripted()
	withoutPeriods.Runbook.Periods = nil

	withoutLines := restored()
	withoutLines.Steps[0] = reports.Step{Number: 1, Name: "run restore.py", At: 21420, Took: 6485}

	const lines = `1.50 s restore.sh:31 fetch_snapshot &lt;b&gt; .*3.60 s restore.sh:43 start_cluster .*restore.sh:44 etcdctl endpoint health --cluster[^…]* …`
	const steps = `1.50 s fetch the newest backup .*2.50 s start etcd on the restored data .*1.24 s wait until every member`
	for name, c := range map[string]struct {
		report reports.Report
		want   string
	}{
		"a script":                     {scripted(), lines},
		"a script in an older report":  {withoutPeriods, lines},
		"a documented procedure":       {restored(), steps},
		"a runbook that is not traced": {withoutLines, steps},
	} {
		_, chart, _ := strings.Cut(drillsPage(t, one(c.report)), `<svg class="chart"`)
		chart, _, _ = strings.Cut(chart, "</figure>")

		g := NewWithT(t)
		g.Expect(unfolded(chart)).To(MatchRegexp(c.want), name)
		g.Expect(unfolded(chart)).NotTo(MatchRegexp("choose_hosts|restore.py"), name)
		g.Expect(chart).NotTo(MatchRegexp(`class="key[^>]*>\d`), name)
	}
}

func TestTheTimelineNamesAFailedLineHoweverShortItIs(t *testing.T) {
	r := scripted()
	shortest := slices.MinFunc(r.Runbook.Times, func(a, b harness.LineTime) int { return cmp.Compare(a.Took, b.Took) })
	r.StoppedAt = &reports.Stop{Place: shortest.Place}

	_, chart, _ := strings.Cut(drillsPage(t, one(r)), `<svg class="chart"`)
	chart, _, _ = strings.Cut(chart, "</figure>")
	NewWithT(t).Expect(unfolded(chart)).To(MatchRegexp("choose_hosts .*start_cluster"))
}

func TestAFailureInTheLibraryIsFoldedUnderItsLine(t *testing.T) {
	r := scripted()
	r.Verdict = harness.Violated
	r.Cause = &reports.Cause{Text: "etcd cannot open its data.", Remedy: "Change the owner.", Place: "lib/host/data.bash:1, called from restore.sh:1"}

	text := unfolded(drillsPage(t, one(r)))
	NewWithT(t).Expect(text).To(And(
		MatchRegexp(`etcd cannot open its data\. Where lib/host/data.bash:1.* To do Change the owner\..* Recovery time .* Timeline `),
		MatchRegexp(`1 fetch_snapshot .*lib/host/data.bash: line 1 caused the failure`),
		Not(ContainSubstring("mv new data")),
	))
}

func TestAFailureWithoutACauseHasTheRemedyOfItsCheck(t *testing.T) {
	r := restored()
	r.Verdict = harness.Violated
	r.Findings = []harness.Finding{finding(harness.Promise, harness.Violated, "backups-kept", "latest.db is gone")}
	NewWithT(t).Expect(textBefore(drillsPage(t, one(r)), "</header>")).To(MatchRegexp(`latest.db is gone To do Work on a copy of the backup`))
}
