package render_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func TestSweepEndsWithItsAnswer(t *testing.T) {
	const (
		took  = "A restore of 256 MiB took up to 6.29 s"
		loses = ", and the policy can lose 24 h 2 s of writes (computed): "
	)
	for name, c := range map[string]struct {
		change func(*policy.Result)
		want   string
	}{
		"held":       {func(*policy.Result) {}, took + loses + "the RTO of 2 min and the RPO of 25 h are met."},
		"no targets": {func(r *policy.Result) { r.Policy.Targets = policy.Targets{} }, took + strings.TrimSuffix(loses, ": ") + ". No RTO or RPO is set."},
		"one run": {
			func(r *policy.Result) { *r = swept(1, false) },
			took + loses + "the RTO of 2 min and the RPO of 25 h are not proven. A verdict requires 3 drills per database size, but this sweep has 1.",
		},
		"slow": {
			func(r *policy.Result) { setOutage(&r.Runs[0], 130_000, 0); r.Runs[0].Recovered = 130_000 },
			"A restore of 16 MiB took up to 2 min 10 s" + loses + "the RTO of 2 min is missed, and the RPO of 25 h is met.",
		},
		"slow on a busy machine": {
			func(r *policy.Result) { setOutage(&r.Runs[0], 130_000, 0); r.Runs[0].Unfit = []string{"busy"} },
			took + loses + "the RTO of 2 min is not proven, and the RPO of 25 h is met. The statistics exclude 1 run.",
		},
		"slow only by the time of the drill": {
			func(r *policy.Result) {
				r.Runs[0].Recovered = 121_000
				setOutage(&r.Runs[0], 121_000, 2000)
			},
			"A restore of 16 MiB took up to 1 min 59 s" + loses + "the RTO of 2 min and the RPO of 25 h are met.",
		},
		"a second outage": {
			func(r *policy.Result) { setOutage(&r.Runs[0], 130_000, 0) },
			"A restore of 16 MiB took up to 2 min 10 s" + loses + "the RTO of 2 min is missed, and the RPO of 25 h is met.",
		},
		"a write, but an unfinished recovery": {
			func(r *policy.Result) { r.Runs[0].Verdict, r.Runs[0].RecoveryMS = harness.Violated, new(int64(0)) },
			"No recovery was observed in 1 of 30 counted runs" + loses + "the RTO of 2 min is not proven, and the RPO of 25 h is met. 1 of 30 drills did not pass.",
		},
		"never back": {
			func(r *policy.Result) { neverBack(&r.Runs[0], 140_000) },
			"No recovery was observed in 1 of 30 counted runs" + loses + "the RTO of 2 min is missed, and the RPO of 25 h is met. 1 of 30 drills did not pass.",
		},
		"a violated drill": {
			func(r *policy.Result) { r.Runs[0].Verdict = harness.Violated },
			took + loses + "the RTO of 2 min and the RPO of 25 h are met. 1 of 30 drills did not pass.",
		},
		"lost too much": {
			func(r *policy.Result) { r.Runs[0].Loss.LostMS = 19_000 },
			took + ", and 1 run lost more than expected: the RPO of 25 h is missed, and the RTO of 2 min is met.",
		},
		"nothing ran": {
			func(r *policy.Result) { r.Runs = nil },
			"No restore was measured, and the possible data loss is unknown: the RTO of 2 min and the RPO of 25 h are not proven. The sweep is not finished.",
		},
	} {
		r := swept(5, false)
		c.change(&r)
		r = r.Assemble(r.Runs)
		text := render.Style{}.Sweep(r)
		lastParagraph := text[strings.LastIndex(text, "\n\n"):]
		got, _, _ := strings.Cut(lastParagraph, strings.ToUpper(r.Verdict().Word())+"  policy")
		if got = strings.Join(strings.Fields(got), " "); got != c.want {
			t.Errorf("%s: the text ends with %q, want %q", name, got, c.want)
		}
	}
}

func TestSweepLeavesOutEmptyColumnsAndUnusedLegends(t *testing.T) {
	r := swept(1, false)
	r.Policy.Targets.RPO = 0
	for _, run := range r.Runs {
		delete(run.Phases, policy.Fetch)
	}
	page := sweepPage(t, r.Assemble(r.Runs), nil)
	for _, unwanted := range []string{
		">too few runs<", ">p95<", ">median (conf. interval)<", ">within the RPO<", ">no recovery observed<", ">growth<", "least-squares",
		"an excluded run", "a larger loss than expected<", "a run that had not recovered", "fetched onto the hosts", "the target<",
	} {
		if strings.Contains(page, unwanted) {
			t.Errorf("the page has %q, want it left out", unwanted)
		}
	}
}

func TestSweepTablesCountFromOneMoment(t *testing.T) {
	g := NewWithT(t)
	r := swept(3, false)
	for table := range strings.SplitSeq(render.SweepMarkdown(r), "####") {
		if strings.Contains(table, "procedure →") {
			g.Expect(table).NotTo(Or(ContainSubstring("fault →"), ContainSubstring("outage")))
		}
	}
	r.Runs[0].Recovered = 50_000
	r.Runs[0].Phases[policy.Ack] = 10_000
	r.Runs[0].Phases[policy.Redundancy] = 13_000
	g.Expect(sweepPage(t, r, nil)).To(ContainSubstring(">53.00 s</td>"), "redundancy came 3 s after the first write")
}
