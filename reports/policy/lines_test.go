package policy_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func runbookPlan(g Gomega) policy.Plan {
	p, err := readPlan([]byte("policy: {interval: 1h}\nsweep: {sizes: [2GiB, 1GiB], runs: 3, runbook: {file: dr/a.sh, cluster: systemd, arg: ['m1,m2', ''], input: [yes]}}"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(p.Validate()).To(Succeed())
	return p
}

func TestArgumentsOfARunbookKeepTheirCommas(t *testing.T) {
	g := NewWithT(t)
	var copied policy.Plan
	g.Expect(copied.Set("sweep.runbook.arg", runbookPlan(g).Get("sweep.runbook.arg"))).To(Succeed())
	g.Expect(copied.Sweep.Runbook.Arg).To(Equal(policy.Words{"m1,m2", ""}))
}

func TestOnlyLinesThatAreAlwaysSlowerGrow(t *testing.T) {
	g := NewWithT(t)
	p := runbookPlan(g)
	var runs []policy.Run
	for _, point := range p.Sweep.Points() {
		for n := 1; n <= 3; n++ {
			perGiB := time.Duration(point.Size>>30) * time.Second
			r := reports.Report{Verdict: harness.Held, Cluster: "systemd", Moments: map[string]int64{"took-effect": 1000, "quorum-lost": 2000, "procedure-began": 9000}}
			r.Phases.Recovered = 50_000
			r.Phases.OutageOwn = 7500
			r.Runbook.Times = []harness.LineTime{
				{Place: "restores", Took: 4 * perGiB}, {Place: "varies", Took: time.Duration(n) * perGiB}, {Place: "sleeps", Took: 30 * time.Second, Sleep: "sleep 30"},
			}
			runs = append(runs, p.NewRun(point, n, r, time.Minute))
		}
	}
	result := policy.Result{Policy: p.Policy, Sweep: p.Sweep}.Assemble(runs)
	g.Expect(result.Lines).To(HaveExactElements(
		And(HaveField("Took", []int64{4000, 8000}), HaveField("PerGiB", int64(4000))),
		HaveField("PerGiB", BeZero()),
		And(HaveField("Sleep", "sleep 30"), HaveField("PerGiB", BeZero())),
	))
	g.Expect(result.Runs).To(HaveEach(HaveField("Recovered", int64(43_000))), "the drill's preparation is not the runbook's time")
	g.Expect(result.Runs).To(HaveEach(HaveField("Own", int64(500))), "the preparation is left out only once")
	g.Expect(result.Notes()).To(ContainElement(ContainSubstring("a.sh exclude up to 7.5 s")))
}

func TestOneRunGivesNoGrowthAndNoVerdict(t *testing.T) {
	g := NewWithT(t)
	r := head(t)
	r.Sweep.Runs = 1
	runs := all(r)
	for i, run := range runs {
		runs[i].Lines = []policy.LineTime{{Place: "restores", Took: int64(run.Size >> 10)}}
	}
	r = r.Assemble(runs)
	g.Expect(r.Lines).To(HaveEach(HaveField("PerGiB", BeZero())))
	g.Expect(r.Fits).To(BeEmpty())
	g.Expect(r.Unfitted).To(HaveEach(ContainSubstring("2 counted runs")))
	g.Expect(r.Targets[0].Detail).To(HavePrefix("too few runs: 1 counted, but 3 are required ("))
}

func TestLinesShareTheOutage(t *testing.T) {
	g := NewWithT(t)
	r := reports.Report{Verdict: harness.Held, Cluster: "systemd", Gaps: []reports.Gap{{From: 0, To: 10_000}}}
	add := func(place string, from, to time.Duration) {
		r.Runbook.Times = append(r.Runbook.Times, harness.LineTime{Place: place, Took: to - from})
		r.Runbook.Periods = append(r.Runbook.Periods, []harness.Period{{From: from, To: to}})
	}
	add("copies", time.Second, 5*time.Second)
	add("restores", 3*time.Second, 8*time.Second)
	add("waits", 8*time.Second, 15*time.Second)
	add("cleans up", 15*time.Second, 99*time.Second)

	p := runbookPlan(g)
	result := policy.Result{Policy: p.Policy, Sweep: p.Sweep}.Assemble([]policy.Run{p.NewRun(p.Sweep.Points()[0], 1, r, time.Minute)})
	lines, ok := result.LinesInOutage()
	g.Expect(ok).To(BeTrue())
	g.Expect(lines).To(HaveExactElements(HaveField("Took", []int64{3000}), HaveField("Took", []int64{4000}), HaveField("Took", []int64{2000})))
	g.Expect(result.Lines[3].Took).To(Equal([]int64{84_000}), "took_ms remains the whole time")
}
