package batch

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// ranTwice returns the outcomes of four jobs with a second time, which end as their names say.
func ranTwice(t *testing.T) []render.Outcome {
	t.Helper()
	r := Runner{Console: &console.Console{Out: io.Discard, Err: io.Discard}, Runtime: namedRuntime{}, Parallel: 2}
	r.Drill = func(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		if !slices.Contains(o.Flags, "--twice") {
			t.Errorf("got the flags %q to run it again, want --twice among them", o.Flags)
		}
		report := reports.Report{Scenario: sc.Name, Batch: o.Batch, Verdict: harness.Held, Occurrence: harness.FirstTime}
		if sc.Name != "never" {
			o.FirstHeld(report)
			report.Occurrence = harness.SecondTime
		}
		switch sc.Name {
		case "breaks":
			return reports.Report{}, errors.New("the agent is lost")
		case "once", "never":
			report.Verdict = harness.Violated
		}
		return report, nil
	}
	var round []Job
	for _, name := range []string{"sound", "once", "never", "breaks"} {
		round = append(round, Job{Scenario: harness.Scenario{Name: name}, Options: drill.Options{Twice: true}})
	}
	jobs, err := Plan(round, 1, Shard{})
	if err != nil {
		t.Fatal(err)
	}
	return r.Run(t.Context(), jobs...)
}

func verdictsOf(outcomes []render.Outcome) string {
	var all []string
	for _, o := range outcomes {
		verdict := o.Report.Verdict.String()
		if o.Missing {
			verdict = "missing"
		} else if o.Err != nil {
			verdict = "broke"
		}
		all = append(all, o.Scenario+" "+string(o.Report.Occurrence)+" "+verdict)
	}
	return strings.Join(all, ", ")
}

const verdictsOfTwice = "sound first held, sound second held, once first held, once second violated, never first violated, breaks first held, breaks second broke"

func TestEachTimeHasItsOwnOutcome(t *testing.T) {
	outcomes := ranTwice(t)
	if got := verdictsOf(outcomes); got != verdictsOfTwice {
		t.Errorf("got %s, want %s", got, verdictsOfTwice)
	}
	if got := Begun(outcomes); got != 8 {
		t.Errorf("got %d drills, want 8", got)
	}
}

func TestAMergeMissesEitherTime(t *testing.T) {
	stored := Reports(ranTwice(t))
	slices.Reverse(stored)
	outcomes, err := merged(stored)
	if got, want := verdictsOf(outcomes), strings.Replace(verdictsOfTwice, "broke", "missing", 1); err != nil || got != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
	outcomes, err = merged(stored[:len(stored)-1])
	if got, want := verdictsOf(outcomes), "sound  missing, sound second held, once"; err != nil || !strings.HasPrefix(got, want) {
		t.Errorf("without a first report: got %s, %v; want it to begin with %s", got, err, want)
	}
}

func TestEveryOutputNamesTheSecondTime(t *testing.T) {
	outcomes := ranTwice(t)
	var junit, html, annotations strings.Builder
	if err := errors.Join(render.JUnit(&junit, outcomes), render.HTML(&html, outcomes), render.GitHubAnnotations(&annotations, outcomes)); err != nil {
		t.Fatal(err)
	}
	names := []string{"sound, second time", "once, second time", "never, second time", "breaks, second time"}
	for output, c := range map[string]struct {
		text  string
		wants []string
	}{
		"table":       {render.Style{}.Table(outcomes), append(names, "not tested")},
		"JUnit":       {junit.String(), append(names, "not tried")},
		"HTML":        {html.String(), append(names, "not tested")},
		"Markdown":    {render.Markdown(outcomes), append(names, "not tested")},
		"annotations": {annotations.String(), []string{"once%2C second time"}},
		"second":      {render.Style{}.Summary(outcomes[3].Report), []string{"This is the second disaster", "once, second time"}},
		"first":       {render.Style{}.Summary(outcomes[4].Report), []string{"The second disaster was therefore skipped."}},
	} {
		for _, want := range c.wants {
			if !strings.Contains(strings.ToLower(strings.Join(strings.Fields(c.text), " ")), strings.ToLower(want)) {
				t.Errorf("%s lacks %q:\n%s", output, want, c.text)
			}
		}
	}
}
