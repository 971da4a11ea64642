package render_test

import (
	"html"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// withApplication returns a drill whose application is down for 12 s, 2 of them before the runbook, and then prints these texts.
func withApplication(outputs ...string) reports.Report {
	const s = time.Second
	states := []harness.ApplicationState{
		{At: 1 * s, Status: harness.ApplicationDown}, {At: 5 * s, Status: harness.ApplicationUp, Text: "pg-1"}, {At: 13 * s, Status: harness.ApplicationDown},
	}
	for i, text := range outputs {
		states = append(states, harness.ApplicationState{At: time.Duration(25+i) * s, Status: harness.ApplicationUp, Text: text})
	}
	return reports.New(&harness.Evidence{
		Scenario: "quorum-lost", Cluster: "ours",
		Marks:        map[harness.Mark]time.Duration{harness.Struck: 10 * s, harness.Detected: 11 * s, harness.ProcedureBegan: 15 * s},
		Steps:        []harness.StepRecord{{Number: 1}},
		DatasetAfter: &harness.Dataset{Foreign: &harness.ForeignKeys{Keys: 2, Prefixes: []string{"/legacy/"}}},
		Applications: []harness.ApplicationRecord{{
			Name:   "orders",
			States: append(states, harness.ApplicationState{At: 70 * s, Status: harness.ApplicationDown}), // in a trial
			Waits:  []harness.ApplicationWait{{Stage: harness.AfterRecovery, Until: 60 * s, Status: harness.ApplicationUp}},
		}},
	}, []harness.Finding{{Check: "applications-work", Kind: harness.Promise, Verdict: harness.Held}}, nil, reports.Timings{})
}

func unwrappedSummary(r reports.Report) string {
	return strings.Join(strings.Fields(render.Style{}.Summary(r)), " ")
}

func TestResultShowsAnApplicationsOutageAndItsNewOutput(t *testing.T) {
	NewWithT(t).Expect(unwrappedSummary(withApplication("pg-2"))).To(And(
		ContainSubstring(`The application orders was down for 10 s. The check of orders now prints "pg-2" instead of "pg-1" (an older version did not evaluate this).`),
		ContainSubstring("outage of orders 10.00 s excluding 2.00 s of harness overhead"), ContainSubstring("records of orders not checked"),
		ContainSubstring("15.00 s after the fault: the check of orders prints"),
		ContainSubstring(`2 keys with no known owner, starting with "/legacy/"`),
	))
}

func TestOutputThatAlwaysChangesIsSummedUp(t *testing.T) {
	var outputs []string
	for i := range 30 {
		outputs = append(outputs, strconv.Itoa(i))
	}
	NewWithT(t).Expect(unwrappedSummary(withApplication(outputs...))).To(And(
		ContainSubstring("26 further changes of orders"), ContainSubstring(`prints "29" instead of "28"`), Not(ContainSubstring("now prints")),
	))
}

func TestSweepHasAnApplicationsOutageWithoutTheDrillsPreparation(t *testing.T) {
	g := NewWithT(t)
	result := swept(3, false)
	report := withApplication("pg-1")
	report.Phases.OutageOwn = policy.PreparationTime(report)
	result = result.Assemble([]policy.Run{policy.Plan{Sweep: result.Sweep}.NewRun(result.Runs[0].Point, 1, report, time.Minute)})
	g.Expect(result.Summaries[0].Applications).To(ConsistOf(HaveField("Outage.P50", int64(10_000))))
	g.Expect(render.Style{}.Sweep(result)).To(MatchRegexp(`outage of orders .* 10.00 s`))
	var csv, metrics strings.Builder
	g.Expect(render.SweepPrometheus(&metrics, result)).To(Succeed())
	g.Expect(metrics.String()).To(MatchRegexp(`application_outage_seconds\{.*application="orders".*\} 10\n`))
	g.Expect(render.SweepCSV(&csv, result)).To(Succeed())
	g.Expect(csv.String()).To(And(ContainSubstring(",outage_of_orders_ms,lost_records_of_orders\n"), HaveSuffix(",10000,\n")))
}

// keepingOrders adds an application that lost nothing to a drill.
func keepingOrders(r reports.Report) reports.Report {
	r.Cluster = "shop"
	r.Applications = []reports.Application{{Name: "orders", Host: "pg-1", Outage: 8200, Records: &reports.Records{Acked: 620}}}
	return r
}

// losingOrders adds an application that lost 500 records to a drill, which then fails.
func losingOrders(r reports.Report) reports.Report {
	r = keepingOrders(r)
	r.Applications[0].Records.Lost = 500
	r.Applications[0].Changed = &harness.ApplicationChange{Kind: harness.OutputChanged, From: "500 paid orders", To: "0 paid orders"}
	r.Verdict = harness.Violated
	r.Findings = append(r.Findings, harness.Finding{Check: "records-kept", Kind: harness.Promise, Verdict: harness.Violated, Detail: "records are missing"})
	return r
}

func TestEveryResultBeginsWithTheApplication(t *testing.T) {
	const lead = `The application orders lost 500 of 620 records, and was down for 8.2 s. The check of orders now prints "0 paid orders" instead of`
	complicated := restored()
	complicated.Complication = &reports.Complication{Name: "backup-damaged", Text: "a backup is damaged", Outcome: reports.ComplicationBroken}
	for name, r := range map[string]reports.Report{"restore": restored(), "game day": gameDay(), "complication": complicated, "cause": diagnosed()} {
		r = losingOrders(r)
		var junit strings.Builder
		NewWithT(t).Expect(render.JUnit(&junit, one(r))).To(Succeed())
		for format, text := range map[string]string{
			"text": render.Style{}.Summary(r), "screen": render.Style{Brief: true, Width: 80}.Summary(r), "Markdown": render.Markdown(one(r)),
			"HTML": html.UnescapeString(body(drillsPage(t, one(r)))), "JUnit": html.UnescapeString(junit.String()),
		} {
			before, _, found := strings.Cut(strings.Join(strings.Fields(text), " "), lead)
			if !found || strings.Contains(before, "writes") {
				t.Errorf("%s as %s: got\n%s\nwant it to begin with: %s", name, format, text, lead)
			}
		}
	}
}

func TestTheFiguresOfAnApplicationPrecedeTheDrillsOwnTraffic(t *testing.T) {
	g := NewWithT(t)
	r := keepingOrders(restored())
	g.Expect(unwrappedSummary(r)).To(And(
		MatchRegexp(`^The application orders lost none of 620 records, and was down for 8.2 s. In etcd, .* the drill's own traffic lost 1,861 writes\.`),
		MatchRegexp(`records of orders none lost of 620 acknowledged outage of orders 8.20 s .*etcd recovery time .* loss 1,861 of \S+ writes in the drill's own traffic`),
	))

	var encoded strings.Builder
	g.Expect(render.JSON(&encoded, r)).To(Succeed())
	g.Expect(encoded.String()).To(ContainSubstring(`"verdict":"held","applications":[{"name":"orders"`))

	both := append(one(r), one(losingOrders(restored()))...)
	g.Expect(render.Style{}.Table(both)).To(MatchRegexp(`records lost +app outage +etcd outage +test writes lost.*\n.* 0 +8.20 s.*\n.* 500, output changed +8.20 s`))

	for title, lines := range render.Debrief(losingOrders(gameDay())) {
		if title == "Result" {
			g.Expect(lines[1]).To(Equal("Records of orders: 500 lost of 620 acknowledged"))
		}
	}
}

func TestRecordsThatWereNotComparedAreNeverCalledKept(t *testing.T) {
	r := keepingOrders(restored())
	r.Applications[0].Records.Unknown = "the list command failed"
	NewWithT(t).Expect(unwrappedSummary(r)).To(And(
		ContainSubstring("orders may have lost records"), ContainSubstring("unknown because the list command failed"), Not(ContainSubstring("none lost")),
	))
}

func TestASafeStopSaysNothingOfAnApplication(t *testing.T) {
	g := NewWithT(t)
	for _, outcome := range []string{"failed", "refused"} {
		r := keepingOrders(restored())
		r.Procedure.Outcome = outcome
		app := &r.Applications[0]
		app.OutageOpen = true
		app.Records.Unknown = "it was not seen to work after the recovery"
		app.Changes = []reports.OutputChange{{At: r.Moments[string(harness.Struck)] + 1, From: "primary", To: "read-only"}}
		g.Expect(r.ApplicationFigures()).To(BeEmpty())
		g.Expect(unwrappedSummary(r) + recordOfOrders(t, r)).NotTo(Or(ContainSubstring("may have lost"), ContainSubstring("not seen to recover")))

		r.Verdict = harness.Violated
		g.Expect(render.ApplicationsLine(r.ApplicationFigures()...)).To(Equal("orders may have lost records, was not seen to recover"))
	}
}

func TestAFailedApplicationShowsItsLastErrorAndTheHazardsOnAScreen(t *testing.T) {
	r := keepingOrders(restored())
	r.Verdict = harness.Violated
	r.Applications[0].OutageOpen = true
	r.Applications[0].LastError = &reports.LoggedError{Host: "pg-1", Unit: "patroni", Text: "etcdserver: invalid auth token", File: "hosts/pg-1/patroni.log"}
	r.Cause = &reports.Cause{Check: "applications-work", Text: "etcd is back, but the application orders does not work.", Remedy: "Restart it."}
	r.Findings = []harness.Finding{
		{Check: "applications-work", Kind: harness.Promise, Verdict: harness.Violated},
		{Check: "old-tokens-work", Kind: harness.Hazard, Verdict: harness.Violated, Accepted: true},
	}
	style := render.Style{Brief: true, Width: 80}
	for _, text := range []string{style.Summary(r), style.Table(append(one(r), one(restored())...))} {
		NewWithT(t).Expect(strings.Join(strings.Fields(text), " ")).To(And(
			ContainSubstring("last error patroni on pg-1, in hosts/pg-1/patroni.log etcdserver: invalid auth token"),
			ContainSubstring("hazards old-tokens-work (accepted): logged-in clients get no response"),
		))
	}
}

func TestAComparisonBeginsWithTheApplication(t *testing.T) {
	g := NewWithT(t)
	team, book := losingOrders(gameDay()), keepingOrders(restored())
	book.Scenario, book.Seed = team.Scenario, team.Seed
	c, err := reports.Compare(team, book)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(render.Style{}.Comparison(c)).To(MatchRegexp(`ratio\n +lost records of orders +500 +0 .*\n +outage of orders `))
}

// sweepLosingOrders returns a sweep whose drills all passed, although the application lost records in one.
func sweepLosingOrders() policy.Result {
	result := swept(3, false)
	for i := range result.Runs {
		result.Runs[i].Applications = []reports.ApplicationFigures{{Name: "orders", Outage: 8200, Records: &reports.Records{Acked: 620}}}
	}
	result.Runs[1].Applications[0].Records.Lost = 500
	return result.Assemble(result.Runs)
}

func TestASweepBeginsWithTheApplication(t *testing.T) {
	g := NewWithT(t)
	g.Expect(render.SweepMarkdown(sweepLosingOrders())).To(MatchRegexp(
		`(?s)^## FAILED: .*\n\nAt worst, the application orders lost 500 of 620 records, and was down for 8.2 s. A restore.*records of orders.*500 lost.*Conditions`))
	var metrics strings.Builder
	g.Expect(render.SweepPrometheus(&metrics, sweepLosingOrders())).To(Succeed())
	g.Expect(metrics.String()).To(MatchRegexp(`application_lost_records\{.*stat="worst".*\} 500\n`))
}

func recordOfOrders(t *testing.T, r reports.Report) string {
	t.Helper()
	var page strings.Builder
	NewWithT(t).Expect(render.RecordHTML(&page, render.Record{Exercises: []document.Document{{Drill: &r}}})).To(Succeed())
	return page.String()
}

func TestARecordWithoutAPlanNamesTheSystemAndNeverSaysYes(t *testing.T) {
	g := NewWithT(t)
	g.Expect(recordOfOrders(t, losingOrders(restored()))).To(MatchRegexp(
		`(?s)System: <b>orders on the etcd cluster &#34;shop&#34;.*Can it be recovered\?.*>No</p>.*Records of orders.*500 lost.*0 paid orders.*8.20 s.*<dt>Period`))
	g.Expect(recordOfOrders(t, keepingOrders(restored()))).To(MatchRegexp(`(?s)>Not proven</p>.*none lost`))
}
