package sections

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/diagnosis"
)

// dayWithTwoOutages has enough setbacks to fill the list of lessons.
func dayWithTwoOutages() course {
	var c course
	c.GameDay = &reports.GameDay{Setbacks: []reports.Setback{{Remedy: "One."}, {Remedy: "Two."}, {Remedy: "Three."}}}
	c.Phases.Recovered = 39000
	c.Gaps = []reports.Gap{{To: 39001, MS: 39001}, {From: 43000, To: 53000, MS: 10000}}
	return c
}

func TestDebriefDistinguishesALaterOutage(t *testing.T) {
	for i, want := range []int64{39000, 53000} {
		c := dayWithTwoOutages()
		c.Gaps = c.Gaps[:i+1]
		if got := c.lastOutageEnd(); got != want {
			t.Errorf("with %d gaps: the last outage ended at %d ms, want %d", len(c.Gaps), got, want)
		}
	}
}

func TestOnlyAnOutageCostsTime(t *testing.T) {
	c := dayWithTwoOutages()
	for _, kind := range []string{diagnosis.KindOutage, diagnosis.KindExits, diagnosis.KindNotServing, diagnosis.KindRework, diagnosis.KindCommand} {
		c.GameDay.Setbacks = []reports.Setback{{Kind: kind, Took: 31000, Count: 1}}
		got := c.setbacks(Text).Findings[0].Subject
		if want := kind == diagnosis.KindOutage; strings.Contains(got, "31 s") != want {
			t.Errorf("%s: got %q, want a time: %t", kind, got, want)
		}
	}
}

func TestUnfinishedGameDayHasNoRecoveryTime(t *testing.T) {
	c := dayWithTwoOutages()
	c.Verdict = harness.Violated
	c.Phases.Outage = 49001
	for redundancy, want := range map[int64]string{0: "not recovered", 60000: "49.00 s"} {
		c.Phases.Redundancy = redundancy
		debrief := c.teamFigures()[1].Value
		record := drillExercise(c.Report, "").RTO.Reached
		if debrief != want || record != want {
			t.Errorf("the debrief has %q and the record %q, want %q", debrief, record, want)
		}
	}
}

func TestDebriefAdvisesLearnersOnlyAfterANewVoter(t *testing.T) {
	const add = "etcdctl member add m2"
	for name, test := range map[string]struct {
		step reports.Step
		want bool
	}{
		"a voter":             {reports.Step{At: 43000, Command: add}, true},
		"a learner":           {reports.Step{At: 43000, Command: add + " --learner"}, false},
		"a failed addition":   {reports.Step{At: 43000, Command: add, ExitCode: 1}, false},
		"an earlier addition": {reports.Step{At: 40000, Command: add}, false},
	} {
		c := dayWithTwoOutages()
		c.Steps = []reports.Step{test.step}
		lessons := strings.Join(c.lessons().List, " ")
		if got := strings.Contains(lessons, "--learner"); got != test.want {
			t.Errorf("%s: got %q, want advice on learners: %t", name, lessons, test.want)
		}
	}
}
