package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// BenchmarkStatus measures `firedrill status` for the generated plan with 1,000 stored drills. The aim is two seconds. Each drill
// has the report and the evidence of one real restore, with the identity of a planned drill.
//
// FIREDRILL_BENCH_DRILL names the directory of that restore, which must have passed. The default is a released drill of four
// minutes, whose operation log is five times as long as that of a usual one.
func BenchmarkStatus(b *testing.B) {
	must := func(err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	sample := b.TempDir()
	if dir := os.Getenv("FIREDRILL_BENCH_DRILL"); dir != "" {
		must(os.CopyFS(sample, os.DirFS(dir)))
	} else {
		unzipTo(b, releasedStarterDrill, sample)
	}
	r, err := readReport(filepath.Join(sample, results.Report))
	must(err)
	b.Chdir(b.TempDir())

	var output bytes.Buffer
	stored := map[string]reports.Report{}
	a := &app{console: console.Console{Out: &output, Err: &output}, scenarios: scenarios.All, disasters: scenarios.Disasters(), validate: drill.Validate}
	a.rejudge = func(dir string) (reports.Report, error) {
		_, err := drill.Rejudge(sample)
		return stored[dir], err
	}
	call := func(b *testing.B, name string, want int) {
		if code := a.execute(b.Context(), []string{name}); code != want {
			b.Fatalf("%s: got exit %d, want %d:\n%s", name, code, want, &output)
		}
	}
	call(b, "init", exitHeld)
	plan, err := a.statusPlan(planfile.Name)
	must(err)

	for i := range 1000 {
		planned := plan.Drills[i%len(plan.Drills)]
		r.Drill = strconv.Itoa(i)
		r.Directory = filepath.Join(defaultRunsDir, r.Drill)
		r.Started = r.Started.Add(time.Minute)
		r.Scenario = planned.Scenario
		r.Victims = planned.Victims
		r.Inputs = planned.Inputs
		r.Complication = planned.Complication
		r.Occurrence = planned.Occurrence
		r.Batch = new(*planned.Batch)
		r.Batch.Plan = "generated"
		stored[r.Directory] = r

		var text bytes.Buffer
		must(r.Encode(&text))
		must(os.MkdirAll(r.Directory, 0o700))
		must(os.WriteFile(filepath.Join(r.Directory, results.Report), text.Bytes(), 0o600))
		must(os.Link(filepath.Join(sample, "evidence.json"), filepath.Join(r.Directory, "evidence.json")))
		must(results.AddDrill(defaultRunsDir, r))
	}

	measure := func(b *testing.B) {
		for b.Loop() {
			call(b, "status", exitInconclusive) // there is no rehearsal
		}
	}
	b.Run("with history", measure)
	must(os.Remove(filepath.Join(defaultRunsDir, results.HistoryFile)))
	b.Run("without history", measure)
}
