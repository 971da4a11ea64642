package policy_test

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// head is a result before anything was run.
func head(t testing.TB) policy.Result {
	p := nightly(t)
	return policy.Result{
		Firedrill: "v1", Started: began, Runtime: "process", Etcd: "3.7.3", Machine: reports.Machine{CPUs: 2, OS: "linux/amd64"},
		Policy: p.Policy, Sweep: p.Sweep,
	}
}

// good is a run that held: each phase takes 100 ms and 1 s for each GiB.
func good(p policy.Point, number int) policy.Run {
	bytes := int64(p.Size) + 4096
	took := int64(100 + math.Round(1000*float64(bytes)/(1<<30)))
	run := policy.Run{
		Point: p, Number: number, Seed: int64(number), Started: began, Took: 20_000, Verdict: harness.Held, Phases: map[policy.Phase]int64{},
		DatabaseBytes: bytes, Keys: bytes / 1024, Recovered: 3000 + int64(number),
		Loss: &policy.Loss{AckedWrites: 1000, LostWrites: 100 * int64(number), LostMS: 1000 * int64(number), BoundMS: 6000 + 3*took},
	}
	for _, phase := range policy.Phases() {
		run.Phases[phase] = took
	}
	run.RecoveryMS = &took
	run.Backups = []policy.Backup{
		{Name: "b1", Snapshot: took, Upload: took, Bytes: bytes - 1, Keys: run.Keys, Completed: true},
		{Name: "b2", Snapshot: took, Verify: took, Upload: took, Bytes: bytes, Keys: run.Keys, Completed: true, Restored: true},
	}
	run.Hosts = []policy.HostTimes{{Host: "m1", Fetch: took, Verify: took - 1, Restore: took}, {Host: "m2", Fetch: took - 1, Verify: took}}
	return run
}

// slow makes the backup that was not restored take so long.
func slow(run *policy.Run, took time.Duration) {
	run.Backups[0].Snapshot = took.Milliseconds() - run.Backups[0].Verify - run.Backups[0].Upload
}

// down gives a run a single outage of this length.
func down(run *policy.Run, ms int64) {
	run.Recovered = ms
	run.Phases[policy.Outage] = ms
}

// aside leaves a run out.
func aside(run *policy.Run) { run.Unfit = []string{"busy"} }

func all(r policy.Result) []policy.Run {
	var runs []policy.Run
	for n := 1; n <= r.Sweep.Runs; n++ {
		for _, p := range r.Sweep.Points() {
			runs = append(runs, good(p, n))
		}
	}
	return runs
}

func verdicts(r policy.Result) map[string]harness.Verdict {
	got := map[string]harness.Verdict{}
	for _, t := range r.Targets {
		got[t.Target] = t.Verdict
	}
	return got
}

func target(t *testing.T, r policy.Result, name string) policy.Verdict {
	t.Helper()
	for _, v := range r.Targets {
		if v.Target == name {
			return v
		}
	}
	t.Fatalf("there is no verdict on %s in %+v", name, r.Targets)
	return policy.Verdict{}
}

func TestAssembleOfAWholeSweep(t *testing.T) {
	r := head(t)
	r = r.Assemble(all(r))
	if !r.Finished || r.Planned != 30 || len(r.Runs) != 30 || len(r.Summaries) != 6 || r.Kind != "policy" || r.Schema != 1 {
		t.Errorf("finished %v, %d planned, %d runs, %d summaries, %s %d", r.Finished, r.Planned, len(r.Runs), len(r.Summaries), r.Kind, r.Schema)
	}
	if r.Verdict() != harness.Held {
		t.Errorf("%s: %+v", r.Verdict(), r.Targets)
	}
	first := r.Summaries[0]
	if first.Runs != 5 || first.Held != 5 || first.Counted != 5 || first.Exceeded != 0 {
		t.Errorf("%+v", first)
	}
	low, high := int64(3001), int64(3005)
	if diff := cmp.Diff(policy.Spread{Of: 5, P50: 3003, Worst: 3005, Low: &low, High: &high, Confidence: 0.9375}, first.Recovered); diff != "" {
		t.Error(diff)
	}
	// By the points' order, whatever the order in which they ended.
	for i, run := range r.Runs {
		if run.Number != i%5+1 || run.Point != r.Sweep.Points()[i/5] {
			t.Errorf("run %d is number %d of %s", i, run.Number, run.Title())
		}
	}
}

func TestNothingIsSaidThatSoFewCannotSay(t *testing.T) {
	var figures []int64
	for n := range int64(20) {
		if s := policy.SpreadOf(figures); s.P95 != nil || (s.Low != nil) != (n >= 5) || s.Of != int(n) {
			t.Errorf("of %d figures: %+v", n, s)
		}
		figures = append(figures, 100-n)
	}
	s := policy.SpreadOf(figures)
	if s.P95 == nil || *s.P95 != 99 || s.P50 != 90 || s.Worst != 100 || s.Low == nil || *s.Low != 86 || *s.High != 95 || math.Abs(s.Confidence-0.9586) > 1e-4 {
		t.Errorf("of 20 figures: %+v, p95 %v", s, s.P95)
	}
}

func TestFitsFindTheLine(t *testing.T) {
	r := head(t)
	r = r.Assemble(all(r))
	if len(r.Fits) != 2*len(policy.Phases()) || r.Unfitted != nil {
		t.Fatalf("%d fits, %q", len(r.Fits), r.Unfitted)
	}
	for _, f := range r.Fits {
		if math.Abs(f.Fixed-100) > 1 || math.Abs(f.PerGiB-1000) > 5 || f.R2 < 0.999 || f.Residual > 1 || f.Worst > 1 || f.Figures != 15 {
			t.Errorf("%+v, want 100 ms and 1000 ms per GiB", f)
		}
		if f.From != 16<<20+4096 || f.To != 256<<20+4096 {
			t.Errorf("from %d to %d", f.From, f.To)
		}
	}
	// Two sizes are no line, and it is said.
	r.Sweep.Sizes = r.Sweep.Sizes[:2]
	r = r.Assemble(r.Runs)
	if len(r.Fits) != 0 || len(r.Unfitted) != 2 || !strings.Contains(r.Unfitted[0], "only 2 of the 3 sizes") {
		t.Errorf("%d fits, %q", len(r.Fits), r.Unfitted)
	}
	// Nor are three, one of which has no run that counts.
	r = head(t)
	runs := all(r)
	for i := range runs {
		if runs[i].Size == 16<<20 {
			runs[i].Unfit = []string{"busy"}
		}
	}
	if r = r.Assemble(runs); len(r.Fits) != 0 || len(r.Unfitted) != 2 {
		t.Errorf("%d fits, %q", len(r.Fits), r.Unfitted)
	}
}

func TestTargets(t *testing.T) {
	const held, violated, inconclusive = harness.Held, harness.Violated, harness.Inconclusive
	for name, c := range map[string]struct {
		change                  func(r *policy.Result) // whose runs all held
		rto, rpo, bound, drills harness.Verdict
	}{
		"as promised":              {func(*policy.Result) {}, held, held, held, held},
		"one recovery took longer": {func(r *policy.Result) { down(&r.Runs[4], 120_001) }, violated, held, held, held},
		"one took longer only by the drill's own time":           {func(r *policy.Result) { down(&r.Runs[4], 120_001); r.Runs[4].Own = 1 }, held, held, held, held},
		"one recovery was not seen":                              {func(r *policy.Result) { r.Runs[4].Recovered = 0 }, inconclusive, held, held, held},
		"one had not recovered when more time had passed":        {func(r *policy.Result) { r.Runs[4].Recovered, r.Runs[4].Unrecovered = 0, 120_001 }, violated, held, held, held},
		"one had not recovered, and was not watched for so long": {func(r *policy.Result) { r.Runs[4].Recovered, r.Runs[4].Unrecovered = 0, 120_000 }, inconclusive, held, held, held},
		"the longest recovery is left out": {func(r *policy.Result) {
			aside(&r.Runs[4])
			down(&r.Runs[4], 120_001)
		}, inconclusive, held, held, held},
		"one that is left out was not seen to recover": {func(r *policy.Result) {
			aside(&r.Runs[4])
			r.Runs[4].Recovered = 0
		}, inconclusive, held, held, held},
		"one that is left out was quick":  {func(r *policy.Result) { aside(&r.Runs[4]) }, held, held, held, held},
		"an inconclusive one took longer": {func(r *policy.Result) { down(&r.Runs[4], 120_001); r.Runs[4].Verdict = inconclusive }, inconclusive, held, held, inconclusive},

		"more was lost than the policy explains":      {func(r *policy.Result) { r.Runs[7].Loss.LostMS = r.Runs[7].Loss.BoundMS + 1 }, held, violated, violated, held},
		"a backup job stopped, and nobody wrote much": {func(r *policy.Result) { r.Runs[7].Loss.AgeMS = 19_000 }, held, violated, violated, held},
		"that is not excused by a busy machine": {func(r *policy.Result) {
			aside(&r.Runs[7])
			r.Runs[7].Loss.LostMS = r.Runs[7].Loss.BoundMS + 1
		}, held, violated, violated, held},
		"a loss was not seen": {func(r *policy.Result) { r.Runs[7].Loss = nil }, held, inconclusive, inconclusive, held},
		"the check excuses what is above the bound": {func(r *policy.Result) {
			r.Runs[7].Loss.LostMS, r.Runs[7].Loss.Verdict = r.Runs[7].Loss.BoundMS+1, new(inconclusive)
		}, held, inconclusive, inconclusive, held},
		"the check knows better than the bound": {func(r *policy.Result) {
			r.Runs[7].Loss.LostMS, r.Runs[7].Loss.Verdict = r.Runs[7].Loss.BoundMS+1, new(held)
		}, held, held, held, held},
		"the check found more than the bound": {func(r *policy.Result) { r.Runs[7].Loss.Verdict = new(violated) }, held, violated, violated, held},

		"the policy leaves no time to take a snapshot": {func(r *policy.Result) { r.Policy.Targets.RPO = policy.Duration(24 * time.Hour) }, held, violated, held, held},
		"an interval that is not compressed lost more": {func(r *policy.Result) {
			r.Sweep.TimeScale, r.Policy.Interval, r.Policy.Retention = 1, policy.Duration(6*time.Second), policy.Retention{}
			r.Policy.Targets.RPO = policy.Duration(4 * time.Second)
		}, held, violated, held, held},
		"a backup that was not restored took longer": {func(r *policy.Result) { slow(&r.Runs[4], time.Hour+time.Millisecond) }, held, violated, held, held},
		"it took just so long":                       {func(r *policy.Result) { slow(&r.Runs[4], time.Hour) }, held, held, held, held},
		"it took longer from the strike on": {func(r *policy.Result) {
			slow(&r.Runs[4], 2*time.Hour)
			r.Runs[4].Backups[0].Completed = false
		}, held, held, held, held},
		"it had taken longer when disaster struck": {func(r *policy.Result) {
			slow(&r.Runs[4], 40*time.Minute)
			r.Runs[4].Backups = append(r.Runs[4].Backups, policy.Backup{Name: "b3", UnderWay: time.Hour.Milliseconds() + 1})
		}, held, violated, held, held},
		"a backup took longer in a run that is left out": {func(r *policy.Result) {
			aside(&r.Runs[4])
			slow(&r.Runs[4], 2*time.Hour)
		}, held, inconclusive, held, held},
		"a run that is left out shows no backup": {func(r *policy.Result) {
			aside(&r.Runs[4])
			r.Runs[4].Backups = nil
		}, held, inconclusive, held, held},
		"an older firedrill kept one run": {func(r *policy.Result) { r.Runs[4].Backups = nil }, held, inconclusive, held, held},
		"backups take longer than the interval": {func(r *policy.Result) {
			// 2 s from one to the next, and 2 s of the next itself, and not 1 s and 2 s.
			r.Sweep.TimeScale, r.Policy.Interval, r.Policy.Retention = 1, policy.Duration(time.Second), policy.Retention{}
			r.Policy.Targets.RPO = policy.Duration(3500 * time.Millisecond)
			for i := range r.Runs {
				r.Runs[i].Loss.LostMS = 1000
				slow(&r.Runs[i], 2*time.Second)
			}
		}, held, violated, held, held},

		"a drill did not hold":     {func(r *policy.Result) { r.Runs[3].Verdict = violated }, held, held, held, violated},
		"a drill was inconclusive": {func(r *policy.Result) { r.Runs[3].Verdict = inconclusive }, held, held, held, inconclusive},
		"the harness broke":        {func(r *policy.Result) { r.Runs[3].Broke = "no disk" }, inconclusive, inconclusive, inconclusive, inconclusive},
		"too few runs count": {func(r *policy.Result) {
			for i := range r.Runs {
				if r.Runs[i].Number > 2 {
					aside(&r.Runs[i])
				}
			}
		}, inconclusive, inconclusive, held, held},
		"it is not finished": {func(r *policy.Result) { r.Runs = r.Runs[:29] }, inconclusive, inconclusive, inconclusive, inconclusive},
		"nothing was run":    {func(r *policy.Result) { r.Runs = nil }, inconclusive, inconclusive, inconclusive, inconclusive},
	} {
		r := head(t)
		r.Runs = all(r)
		c.change(&r)
		r = r.Assemble(r.Runs)
		want := map[string]harness.Verdict{"rto": c.rto, "rpo": c.rpo, "loss-bound": c.bound, "every drill held": c.drills}
		whole, found := held, slices.Collect(maps.Values(want))
		if slices.Contains(found, violated) {
			whole = violated
		} else if slices.Contains(found, inconclusive) {
			whole = inconclusive
		}
		if diff := cmp.Diff(want, verdicts(r)); diff != "" || r.Verdict() != whole {
			t.Errorf("%s: the whole is %s, want %s; targets (-want +got)\n%s", name, r.Verdict(), whole, diff)
		}
		for _, v := range r.Targets {
			if v.Detail == "" {
				t.Errorf("%s: nothing is said of %s", name, v.Target)
			}
		}
	}
}

func TestTargetsTellTheirFigures(t *testing.T) {
	r := head(t)
	runs := all(r)
	down(&runs[4], 3005)
	r = r.Assemble(runs)
	if got := target(t, r, "rto"); got.Wanted != 120_000 || got.Worst != 3005 {
		t.Errorf("%+v", got)
	}
	// The closest to its bound: the last run of the least size.
	last := good(r.Sweep.Points()[0], 5)
	if got := target(t, r, "loss-bound"); got.Wanted != last.Loss.BoundMS || got.Worst != 5000 {
		t.Errorf("%+v, want %+v", got, last.Loss)
	}
	// A day, and what the slowest snapshot and upload took.
	largest := good(r.Sweep.Points()[2], 1)
	beyond := largest.Loss.BoundMS - 6000
	if got := target(t, r, "rpo"); got.Wanted != 25*3600_000 || got.Worst != 24*3600_000+beyond || !strings.Contains(got.Detail, "computed") || !strings.Contains(got.Detail, "compressed to 6 s") {
		t.Errorf("%+v", got)
	}
	// Without such targets nothing is said of them.
	r.Policy.Targets = policy.Targets{}
	r = r.Assemble(runs)
	if got := verdicts(r); len(got) != 2 || r.Verdict() != harness.Held {
		t.Errorf("%v", got)
	}
}

// Why a target is not held is said, and what is left out is not hidden.
func TestTargetsReportExcludedRuns(t *testing.T) {
	for want, change := range map[string]func([]policy.Run){
		"rto: 1 run excluded, because the machine was too busy, the slowest took 3.001 s": func(runs []policy.Run) { aside(&runs[4]); down(&runs[4], 3001) },
		"rto: 1 run that the drill's environment may have delayed beyond the RTO; 1 run excluded, because the drill was inconclusive, the slowest took 2 min 0.001 s": func(runs []policy.Run) {
			runs[4].Verdict = harness.Inconclusive
			down(&runs[4], 120_001)
		},
		"rto: 2 runs excluded, 1 because the machine was too busy, 1 because the drill was inconclusive, 1 with no observed recovery, the slowest took more than 2 min 20 s": func(runs []policy.Run) {
			aside(&runs[4])
			runs[5].Verdict, runs[5].Recovered, runs[5].Unrecovered = harness.Inconclusive, 0, 140_000
		},
		"rto: 1 run excluded, because the machine was too busy, 1 with no observed recovery": func(runs []policy.Run) { aside(&runs[4]); runs[4].Recovered = 0 },
		"rto: measured in 29 runs, 1 run with no observed recovery, 1 run over the RTO":      func(runs []policy.Run) { runs[4].Recovered, runs[4].Unrecovered = 0, 140_000 },
		"rpo: a backup in an excluded run took 2 h, which would miss the RPO": func(runs []policy.Run) {
			aside(&runs[4])
			slow(&runs[4], 2*time.Hour)
		},
		"rpo: the backup duration is unknown for 1 run excluded":                     func(runs []policy.Run) { aside(&runs[4]); runs[4].Backups = nil },
		"rpo: has no measurement: older firedrill versions recorded only the backup": func(runs []policy.Run) { runs[4].Backups = nil },
		"rpo: no counted run shows how long a backup takes: older firedrill versions": func(runs []policy.Run) {
			for i := range runs {
				runs[i].Backups = nil
			}
		},
	} {
		r := head(t)
		runs := all(r)
		change(runs)
		name, text, _ := strings.Cut(want, ": ")
		if got := target(t, r.Assemble(runs), name); !strings.Contains(got.Detail, text) {
			t.Errorf("%q is not in %q", text, got.Detail)
		}
	}
	// A worst that was not the end of it is said to be none.
	r := head(t)
	runs := all(r)
	runs[4].Recovered, runs[4].Unrecovered = 0, 140_000
	if got := target(t, r.Assemble(runs), "rto"); got.Worst != 140_000 || !got.AtLeast {
		t.Errorf("%+v", got)
	}
	down(&runs[5], 140_001)
	if got := target(t, r.Assemble(runs), "rto"); got.Worst != 140_001 || got.AtLeast {
		t.Errorf("%+v", got)
	}
}

// Runs that never recovered are in no spread, and are counted beside it.
func TestSummariesCountUnrecoveredRuns(t *testing.T) {
	r := head(t)
	runs := all(r)
	runs[0].Recovered, runs[0].Unrecovered = 0, 9000
	runs[6].Recovered, runs[6].Unrecovered = 0, 140_000
	aside(&runs[12])
	runs[12].Recovered, runs[12].Unrecovered = 0, 150_000
	runs[18].Verdict = harness.Inconclusive // all of the first point
	s := r.Assemble(runs).Summaries[0]
	if s.Counted != 3 || s.Recovered.Of != 1 || s.Unrecovered != 2 || s.UnrecoveredMS != 140_000 || s.LeftOut != 2 || s.LeftOutMS != 150_000 {
		t.Errorf("%+v", s)
	}
}

func TestARunThatIsMadeAgainCountsOnce(t *testing.T) {
	r := head(t)
	runs := all(r)
	broke := runs[2]
	broke.Broke, broke.Loss, broke.Phases = "no disk", nil, nil
	again := append([]policy.Run{broke}, runs...)
	foreign := good(policy.Point{Size: 1, ValueSize: 1, Members: 1, Procedure: "x"}, 1)
	r = r.Assemble(append(again, foreign))
	if len(r.Runs) != 30 || !r.Finished || r.Verdict() != harness.Held {
		t.Errorf("%d runs, finished %v, %s", len(r.Runs), r.Finished, r.Verdict())
	}
	if r = r.Assemble(append(runs, broke)); r.Finished || r.Summaries[2].Counted != 4 {
		t.Errorf("finished %v, %+v", r.Finished, r.Summaries[2])
	}
}

func TestAlternatives(t *testing.T) {
	r := head(t)
	r = r.Assemble(all(r))
	yes, no := true, false
	bytes := int64(256<<20 + 4096)
	beyond := good(r.Sweep.Points()[2], 1).Loss.BoundMS - 6000
	const hour = 3600_000
	want := []policy.Alternative{
		{Name: "as it is", Interval: policy.Duration(24 * time.Hour), Count: 7, LossMS: 24*hour + beyond, Bytes: 7 * bytes, SnapshotsPerDay: 1, MeetsRPO: &yes, Detail: "the retained snapshots cover at least 6 days"},
		{Name: "cheaper", Interval: policy.Duration(48 * time.Hour), Count: 4, LossMS: 48*hour + beyond, Bytes: 4 * bytes, SnapshotsPerDay: 0.5, MeetsRPO: &no, Detail: "the retained snapshots cover at least 6 days"},
		{Name: "safer", Interval: policy.Duration(12 * time.Hour), Count: 13, LossMS: 12*hour + beyond, Bytes: 13 * bytes, SnapshotsPerDay: 2, MeetsRPO: &yes, Detail: "the retained snapshots cover at least 6 days"},
	}
	for i, hours := range []int64{24, 48, 12} {
		want[i].LossAfterFailureMS = 2*hours*hour + beyond
		want[i].HistoryMS = 6 * 24 * hour
		want[i].BytesPerDay = 24 * bytes / hours
		want[i].RPO = new(harness.Held)
	}
	want[1].RPO = new(harness.Violated)
	if diff := cmp.Diff(want, r.Alternatives); diff != "" {
		t.Error(diff)
	}
	r.Policy.Retention, r.Policy.Targets = policy.Retention{}, policy.Targets{}
	r = r.Assemble(r.Runs)
	if a := r.Alternatives[0]; a.Count != 0 || a.Bytes != 0 || a.MeetsRPO != nil || !strings.Contains(a.Detail, "without limit") {
		t.Errorf("%+v", a)
	}
	r.Policy.Retention.Count = 1
	if a := r.Assemble(r.Runs).Alternatives[0]; a.Detail != "only the newest snapshot is kept" {
		t.Errorf("%+v", a)
	}
	r.Policy.Retention.Count = 0
	r.Policy.Interval, r.Sweep.TimeScale = policy.Duration(time.Second), 1
	for i := range r.Runs {
		slow(&r.Runs[i], 1500*time.Millisecond)
	}
	r.Policy.Targets.RPO = policy.Duration(time.Hour)
	r = r.Assemble(r.Runs)
	// What cannot be done meets no target, and loses what it can do instead.
	if a := r.Alternatives[2]; !strings.Contains(a.Detail, "not possible") || a.MeetsRPO == nil || *a.MeetsRPO || a.LossMS < 1400 {
		t.Errorf("%+v", a)
	}
	if a := r.Alternatives[1]; a.MeetsRPO == nil || !*a.MeetsRPO {
		t.Errorf("%+v", a)
	}
	// It is the longest backup that counts, and one of a run that is left out is told of.
	r = head(t)
	runs := all(r)
	slow(&runs[2], 30*time.Minute)
	aside(&runs[8]) // of the same size
	slow(&runs[8], 2*time.Hour)
	slow(&runs[1], 3*time.Hour) // of another
	r = r.Assemble(runs)
	if a := r.Alternatives[0]; a.LossMS != (24*time.Hour+30*time.Minute).Milliseconds() || !*a.MeetsRPO || !strings.HasSuffix(a.Detail, "; a backup in an excluded run took 2 h, which would miss the RPO") {
		t.Errorf("%+v", a)
	}
	for _, a := range r.Alternatives[1:] { // one does not meet it, the other does even then
		if strings.Contains(a.Detail, "excluded") {
			t.Errorf("%+v", a)
		}
	}
	if r = r.Assemble(nil); len(r.Alternatives) != 0 {
		t.Errorf("of no runs: %+v", r.Alternatives)
	}
}
