package render_test

import (
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// swept is a sweep of three sizes and two procedures, so many runs each, in which
// something went wrong here and there if trouble says so.
func swept(runs int, trouble bool) policy.Result {
	p := policy.Defaults()
	p.Policy = policy.Policy{
		Name: "nightly", Interval: policy.Duration(24 * time.Hour), Verify: policy.VerifyTrailer, Retention: policy.Retention{Count: 7},
		Targets: policy.Targets{RTO: policy.Duration(2 * time.Minute), RPO: policy.Duration(25 * time.Hour)},
	}
	p.Sweep.Sizes, p.Sweep.Procedures = []policy.Size{16 << 20, 64 << 20, 256 << 20}, []string{"etcd-snapshot-restore", "talos-recover-snapshot"}
	p.Sweep.ValueSizes, p.Sweep.Runs, p.Sweep.TimeScale = []int{1024}, runs, 14400
	r := policy.Result{
		Firedrill: "v0.4.0", Started: time.Date(2026, 11, 25, 3, 0, 0, 0, time.UTC), Runtime: "process", Etcd: "3.7.3", Policy: p.Policy, Sweep: p.Sweep,
		Machine: reports.Machine{CPUs: 2, Model: "A Processor @ 2.00GHz", Memory: 24 << 30, OS: "linux/amd64", Kernel: "6.1.0", Disk: "ext4"},
	}
	var made []policy.Run
	for n := 1; n <= runs; n++ {
		for i, point := range p.Sweep.Points() {
			bytes := int64(point.Size) + int64(n)<<12
			took := func(fixed, perMiB int64) int64 { return fixed + perMiB*(bytes>>20)/10 + int64((n*7+i*3)%5) }
			run := policy.Run{
				Point: point, Number: n, Seed: int64(len(made)), Started: r.Started.Add(time.Duration(len(made)) * time.Minute), Drill: fmt.Sprintf("%08x", len(made)),
				Took: took(20_000, 400), Verdict: harness.Held, DatabaseBytes: bytes, Keys: bytes / 1100, Recovered: took(2500, 150),
				Phases: map[policy.Phase]int64{
					policy.Snapshot: took(60, 40), policy.VerifyTaken: took(3, 10), policy.Upload: took(5, 20), policy.Fetch: took(10, 25),
					policy.VerifyFetched: took(4, 10), policy.RestoreHost: took(90, 70), policy.Ack: took(1200, 150), policy.Redundancy: took(1900, 180), policy.Outage: took(2450, 150),
				},
			}
			run.RecoveryMS = new(run.Phases[policy.Outage])
			older := policy.Backup{Name: "b1", Snapshot: took(60, 40), Verify: took(3, 10), Upload: took(5, 15), Bytes: bytes - 4096, Keys: run.Keys - 3, Completed: true}
			newest := policy.Backup{Name: "b2", Snapshot: took(60, 40), Verify: took(3, 10), Upload: took(5, 20), Bytes: bytes, Keys: run.Keys, Completed: true, Restored: true}
			run.Backups = []policy.Backup{older, newest}
			for h := range int64(3) {
				run.Hosts = append(run.Hosts, policy.HostTimes{Host: fmt.Sprint("m", h+1), Fetch: took(10, 25) - h, Verify: took(4, 10) - h, Restore: took(90, 70) - h})
			}
			run.Loss = &policy.Loss{AckedWrites: 900, LostWrites: int64(n * 100), LostMS: int64(n*800) % 6000, BoundMS: 6000 + took(68, 70)}
			made = append(made, run)
		}
	}
	if trouble {
		r.Policy.Store, r.Policy.Endpoint, r.Policy.Verify, r.Policy.Retention.Age = "s3://bucket/prefix", "s3.internal:9000", policy.VerifyNone, policy.Duration(168*time.Hour)
		r.Image, r.EtcdBin, r.EtcdArgs = "quay.io/etcd:3.6", "/opt/etcd", []string{"--auto-compaction-retention=1h", "--snapshot-count=5"}
		r.Sweep.Writers, r.Sweep.Rate = 7, 450
		made[1].Recovered = 130_000
		setOutage(&made[1], 130_000, 0)
		made[2].Loss.LostMS, made[2].Loss.AgeMS, made[2].Verdict, made[2].Failed = 19_000, 19_400, harness.Violated, []string{"loss-within-policy"}
		made[3].Unfit = []string{"the machine stalled for 2.1 s"}
		made[4] = policy.Run{Point: made[4].Point, Number: 1, Seed: 4, Started: made[4].Started, Took: 700, Broke: "boot m1: no | space\nhint: look"}
		neverBack(&made[7], 140_000)
		neverBack(&made[8], 150_000)
		made[8].Verdict = harness.Inconclusive
	}
	return r.Assemble(made)
}

// neverBack makes a run one whose service was not back when watching ended.
func neverBack(run *policy.Run, ms int64) {
	run.Recovered, run.Unrecovered, run.Directory = 0, ms, "runs/"+run.Drill
	run.Verdict, run.Failed = harness.Violated, []string{"serves-again"}
	run.RecoveryMS = nil
	for _, phase := range []policy.Phase{policy.Ack, policy.Redundancy, policy.Outage} {
		delete(run.Phases, phase)
	}
}

// What was not seen, not counted or did not recover is in every output.
func TestSweep(t *testing.T) {
	trouble, nothing := swept(5, true), swept(5, false)
	nothing = nothing.Assemble(nil)
	golden(t, "sweep-trouble.txt", render.Style{}.Sweep(trouble), 0)
	golden(t, "sweep-trouble.md", render.SweepMarkdown(trouble), 0)
	golden(t, "sweep-begun.txt", render.Style{}.Sweep(nothing), 0)
	golden(t, "sweep-begun.md", render.SweepMarkdown(nothing), 0)
	golden(t, "sweep-twenty.txt", render.Style{}.Sweep(swept(20, false)), 0)
}

func TestSweepAsCSV(t *testing.T) {
	r := swept(5, true)
	var b bytes.Buffer
	if err := render.SweepCSV(&b, r); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(bytes.NewReader(b.Bytes())).ReadAll()
	if err != nil || len(rows) != 31 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	golden(t, "sweep-trouble.csv", b.String(), 0)
	if err := render.SweepCSV(broken{}, r); err == nil {
		t.Error("a writer that fails is not an error")
	}
}

func TestSweepAsJUnit(t *testing.T) {
	for name, c := range map[string]struct {
		sweep policy.Result
		want  string
	}{
		"all targets held":      {swept(5, false), "sweep:, rto:, rpo:, loss-bound:, every drill passed:"},
		"too few runs":          {swept(1, false), "sweep:inconclusive, rto:inconclusive, rpo:inconclusive, loss-bound:inconclusive, every drill passed:"},
		"violations and errors": {swept(5, true), "sweep:error, rto:failed, rpo:failed, loss-bound:failed, every drill passed:failed"},
	} {
		var written bytes.Buffer
		if err := render.SweepJUnit(&written, c.sweep); err != nil {
			t.Fatal(err)
		}
		var file struct {
			Cases []struct {
				Name    string `xml:"name,attr"`
				Failure struct {
					Type string `xml:"type,attr"`
				} `xml:"failure"`
				Error string `xml:"error"`
			} `xml:"testsuite>testcase"`
		}
		if err := xml.Unmarshal(written.Bytes(), &file); err != nil {
			t.Fatal(err)
		}

		var cases []string
		for _, one := range file.Cases {
			outcome := one.Failure.Type
			if one.Error != "" {
				outcome += "error"
			}
			cases = append(cases, one.Name+":"+outcome)
		}
		if got := strings.Join(cases, ", "); got != c.want {
			t.Errorf("%s: got the cases %q, want %q", name, got, c.want)
		}
	}
}

type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, fmt.Errorf("no reader") }

// A target that nobody saw has no series: 0 would be the best of all figures.
func TestPrometheusOmitsUnobservedFigures(t *testing.T) {
	begun := swept(5, false)
	for name, c := range map[string]struct {
		result policy.Result
		want   string
	}{
		"nothing was run": {begun.Assemble(nil), ""},
		"nothing counts": {func() policy.Result {
			r := swept(5, false)
			for i := range r.Runs {
				r.Runs[i].Unfit = []string{"busy"}
			}
			return r.Assemble(r.Runs)
		}(), "loss-bound"},
		"all was run": {begun, "rto rpo loss-bound"},
	} {
		var b bytes.Buffer
		if err := render.SweepPrometheus(&b, c.result); err != nil {
			t.Fatal(err)
		}
		var seen []string
		for _, target := range []string{"rto", "rpo", "loss-bound"} {
			if strings.Contains(b.String(), `firedrill_policy_target_worst_seconds{policy="nightly",target="`+target+`"}`) {
				seen = append(seen, target)
			}
		}
		if got := strings.Join(seen, " "); got != c.want {
			t.Errorf("%s: the worst is told of %q, want %q", name, got, c.want)
		}
	}
}

func TestSweepForPrometheus(t *testing.T) {
	var b bytes.Buffer
	if err := render.SweepPrometheus(&b, swept(5, true)); err != nil {
		t.Fatal(err)
	}
	golden(t, "sweep-trouble.prom", b.String(), 0)
	if problems, err := promlint.New(&b).Lint(); err != nil || len(problems) > 0 {
		t.Errorf("%v, %v", problems, err)
	}
	if err := render.SweepPrometheus(broken{}, swept(5, true)); err == nil {
		t.Error("a writer that fails is not an error")
	}
}

// The worst run is one that did not recover, if there is one.
func TestWorstRun(t *testing.T) {
	run := func(directory string, recovered, unrecovered int64, unfit ...string) policy.Run {
		return policy.Run{Verdict: harness.Violated, Directory: directory, Recovered: recovered, Unrecovered: unrecovered, Unfit: unfit}
	}
	for want, runs := range map[string][]policy.Run{
		"slowest":                {run("quick", 10, 0), run("slowest", 30, 0), run("slow", 20, 0)},
		"never":                  {run("slowest", 30, 0), run("never", 0, 20), run("quick", 10, 0)},
		"never, and longest":     {run("never", 0, 20), run("never, and longest", 0, 25), run("slowest", 30, 0)},
		"slow":                   {run("left out", 0, 90, "busy"), run("slow", 20, 0), run("", 0, 90)},
		"":                       {run("nothing is known", 0, 0)},
		"and nothing of another": {run("and nothing of another", 20, 0), run("nothing is known", 0, 0)},
	} {
		got, ok := render.WorstRun(policy.Result{Runs: runs})
		if got.Directory != want || ok != (want != "") {
			t.Errorf("the worst is %q, want %q", got.Directory, want)
		}
	}
}

// setOutage gives a run an outage, of which the harness has caused a part.
func setOutage(run *policy.Run, ms, own int64) {
	run.Phases[policy.Outage] = ms
	run.Own = own
	run.RecoveryMS = new(ms - own)
}
