package render_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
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
		ContainSubstring(`The application orders was down for 12 s. The check of orders now prints "pg-2" instead of "pg-1".`),
		ContainSubstring("12.00 s of outage for orders"), ContainSubstring("15.00 s after the fault: the check of orders prints"),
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
	g.Expect(csv.String()).To(And(ContainSubstring(",outage_of_orders_ms\n"), HaveSuffix(",10000\n")))
}
