package cli

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/required"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/process"
	sweeps "github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// releasedResults unpacks the results that the releases since 17e04ad stored, a directory each, and returns their parent.
// The drills are those that harness/drill judges again. testdata/released has rehearsals, sweeps, searches, the output of
// the releases' commands for them, and their samples of clusters, pages, plans and schedules.
func releasedResults(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	var files []string
	for _, commit := range []string{"17e04ad", "df77d88", "b4bb7dd", "39e6cf1", "8eb1ec5", "34ccbfc", "2a8ddb1", "38d1313"} {
		drills, err := filepath.Glob("../../harness/drill/testdata/released/" + commit + "-*.zip")
		if err != nil || len(drills) == 0 {
			t.Fatalf("no stored drills of %s: %v", commit, err)
		}
		files = slices.Concat(files, drills, []string{"testdata/released/" + commit + "-results.zip"})
	}
	for _, file := range files {
		stored, err := zip.OpenReader(file)
		if err != nil {
			t.Fatal(err)
		}
		_, name, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".zip"), "-")
		if name != "results" {
			name = filepath.Join("drills", name)
		}
		if err := os.CopyFS(filepath.Join(dir, name), stored); err != nil {
			t.Fatal(err)
		}
		stored.Close()
	}
	return dir
}

// Stored evidence is read without loss, and gives the report that it gave then.
func TestReleasedDrillsAreReadWhole(t *testing.T) {
	t.Parallel()
	dirs, _ := filepath.Glob(filepath.Join(releasedResults(t), "drills", "*"))
	for _, dir := range dirs {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			ev, done, err := drill.OpenEvidence(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer done()
			expectKept(t, filepath.Join(dir, "evidence.json"), ev, everyText)
			report, err := drill.Judge(ev)
			if err != nil {
				t.Fatal(err)
			}
			file := filepath.Join(dir, "report.json")
			stored := readDocument(t, file).Drill
			expectKept(t, file, stored, everyText)
			report.Directory = stored.Directory
			expectKept(t, file, report, noSentences)
		})
	}
}

// Stored rehearsals and sweeps are read without loss, and give the metrics and the CSV that they gave then.
func TestReleasedRehearsalsAndSweepsAreReadWhole(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(releasedResults(t), "results")
	for _, name := range []string{"rehearsal-held", "rehearsal-violated", "rehearsal-packed", "rehearsal-plan"} {
		file := filepath.Join(dir, name+".json")
		rehearsal := readDocument(t, file).Rehearsal
		expectKept(t, file, rehearsal, everyText)
		var metrics bytes.Buffer
		if err := render.RehearsalMetrics(&metrics, *rehearsal, nil); err != nil {
			t.Fatal(err)
		}
		expectLines(t, filepath.Join(dir, name+".prom"), metrics.String())
	}

	for _, name := range []string{"sweep", "sweep-plan"} {
		expectSweepKept(t, filepath.Join(dir, name))
	}
}

// expectSweepKept reads the sweep in a directory, and compares it with the metrics and the CSV next to that directory.
func expectSweepKept(t *testing.T, dir string) {
	t.Helper()
	file := filepath.Join(dir, sweeps.ResultFile)
	var stored policy.Result
	if err := json.Unmarshal(readStored(t, file), &stored); err != nil {
		t.Fatal(err)
	}
	reworded := stored.Unfitted // fits and alternatives are computed again
	for _, a := range stored.Alternatives {
		reworded = append(reworded, a.Detail)
	}
	expectKept(t, file, readDocument(t, file).Sweep, func(text string) bool { return !slices.Contains(reworded, text) })
	assembled, err := sweeps.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	expectKept(t, file, assembled, noSentences)
	var metrics, table bytes.Buffer
	if err := render.SweepPrometheus(&metrics, assembled); err != nil {
		t.Fatal(err)
	}
	expectLines(t, dir+".prom", metrics.String())
	if err := render.SweepCSV(&table, assembled); err != nil {
		t.Fatal(err)
	}
	expectLines(t, dir+".csv", table.String())
}

// The commands that sum up stored results give the figures and the exit codes that they gave then.
func TestReleasedResultsAreSummedUpAlike(t *testing.T) {
	t.Parallel()
	dir := releasedResults(t)
	in := func(name string) string { return filepath.Join(dir, name) }
	for _, c := range []struct {
		name string
		args []string
		code int
	}{
		{"interruptions", []string{in("drills/interrupted")}, exitHeld},
		{"versions", []string{in("drills/partition"), in("drills/power-cut")}, exitHeld},
		{"trend", []string{in("results/sweep"), in("results/sweep")}, exitInconclusive},
	} {
		out, said, code := command(t.Context(), slices.Concat([]string{"report", c.name, "--json"}, c.args)...)
		if code != c.code {
			t.Errorf("report %s: exit %d, and it was %d: %s", c.name, code, c.code, said)
			continue
		}
		expectKept(t, in("results/"+c.name+".json"), json.RawMessage(strings.ReplaceAll(out, dir+"/", "")), noSentences)
	}
	page, said, code := command(t.Context(), "report", "record", in("drills"), in("results/sweep"), in("results/rehearsal-held.json"))
	for _, want := range []string{"etcd-snapshot-restore", "etcd-partition-minority", "etcd-power-cut", "every-minute", "backup.db"} {
		if code != exitHeld || !strings.Contains(page, want) {
			t.Errorf("report record: exit %d, want a page with %s: %s", code, want, said)
		}
	}
}

// The directories of clusters and the marks of pages that a release accepted are still accepted.
func TestReleasedClustersAndPagesAreAccepted(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(releasedResults(t), "results")
	disasters := scenarios.Disasters()
	lost := disasters[slices.IndexFunc(disasters, func(s harness.Scenario) bool { return s.Name == "quorum-lost" })]
	lost.Recover = recovery.Runbook{Path: filepath.Join(dir, "restore-with-marks.md")}
	for _, name := range []string{"config-file", "dockerfile", "kubeadm-tls", "tls", "auth", "backup-job"} {
		if err := drill.Validate(lost, drill.Options{Cluster: filepath.Join(dir, "clusters", name)}); err != nil {
			t.Errorf("cluster %s: %v", name, err)
		}
	}
}

// The files that firedrill init and firedrill cluster import wrote still give their drills.
func TestReleasedPlansAndImportsGiveTheirDrills(t *testing.T) {
	t.Chdir(filepath.Join(releasedResults(t), "results", "plan"))
	for line, want := range map[string]int{
		"test":                       3,
		"test --plan more-keys.yaml": 2,
		"run data-lost --cluster ../clusters/imported --runbook runbooks/restore.sh":     1,
		"run data-lost --cluster ../clusters/applications --runbook runbooks/restore.sh": 1,
		"run data-lost --cluster ../clusters/docker --runbook runbooks/restore.sh":       1,
		"run data-lost --cluster ../clusters/docker-unit --runbook runbooks/restore.sh":  1,
	} {
		if s, code := withDisasters(t, line); code != exitHeld || len(s.options) != want {
			t.Errorf("%s: exit %d after %d drills, want exit 0 after %d: %s", line, code, len(s.options), want, s.stderr.String())
		}
	}
}

// The plan that firedrill init wrote with `victim: each` and `twice: true` still gives the same drills.
func TestReleasedPlanWithVictimsGivesItsDrills(t *testing.T) {
	t.Chdir(filepath.Join(releasedResults(t), "results", "plan-victims"))
	s, code := withDisasters(t, "test")
	if code != exitHeld {
		t.Fatalf("got exit code %d, want 0: %s", code, &s.stderr)
	}

	var got []string
	for _, o := range s.options {
		scenario := o.Batch.Scenario(o.Batch.Drill)
		got = append(got, fmt.Sprintf("%s of %v, arguments %v, twice %t, complication %q", scenario, o.Victims, o.Runbook.Args, o.Twice, o.Complication))
	}
	want := []string{
		`quorum-lost of [m2 m3], arguments [/var/backups/etcd/latest.db], twice true, complication ""`,
		`quorum-lost of [m1 m3], arguments [/var/backups/etcd/latest.db], twice true, complication ""`,
		`quorum-lost of [m1 m2], arguments [/var/backups/etcd/latest.db], twice true, complication ""`,
		`quorum-lost of [m2 m3], arguments [/var/backups/etcd/latest.db], twice false, complication "backup-damaged"`,
		`member-lost of [m1], arguments [m1 m2], twice true, complication ""`,
		`member-lost of [m2], arguments [m2 m1], twice true, complication ""`,
		`member-lost of [m3], arguments [m3 m1], twice true, complication ""`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the drills\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// Stored reports of searches and plans are merged without loss, and keep their exit codes.
func TestReleasedSearchesAndPlansAreMergedWhole(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(releasedResults(t), "results")
	for name, want := range map[string]int{
		"search-held.json":     exitHeld,
		"search-violated.json": exitViolated,
		"search-aged.json":     exitHeld,
		"plan-victims.json":    exitHeld,
		"plan-starters.json":   exitHeld,
	} {
		file := filepath.Join(dir, name)
		out, said, code := command(t.Context(), "report", "merge", "--json", file)
		stored := slices.Collect(bytes.Lines(readStored(t, file)))
		merged := slices.Collect(strings.Lines(out))
		if code != want || len(merged) != len(stored) {
			t.Errorf("%s: got exit code %d and %d results, want %d and %d: %s", name, code, len(merged), want, len(stored), said)
			continue
		}
		for i := range stored {
			expectKeptOf(t, name, stored[i], json.RawMessage(merged[i]), everyText)
		}
	}
}

// Schedules that were typed, printed or stored with a drill still have the events that their release read in them.
func TestReleasedSchedulesAreReadWhole(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(releasedResults(t), "results", "schedules", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no stored schedules: %v", err)
	}
	noFaults := process.Supports(harness.Faultable{Network: true, Disk: true})
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			s, code := withDisasters(t, "chaos --runtime process --dry-run --json --replay "+file)
			if noFaults != nil && !required.Is(required.Faults) && strings.Contains(s.stderr.String(), "the event cannot run here") {
				t.Skip(noFaults)
			}
			if code != exitHeld {
				t.Fatalf("got exit code %d, want 0: %s", code, &s.stderr)
			}
			expectKept(t, strings.TrimSuffix(file, ".yaml")+".json", json.RawMessage(s.stdout.String()), everyText)
		})
	}
}

func readStored(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func readDocument(t *testing.T, file string) (one document.Document) {
	t.Helper()
	if err := document.Read(readStored(t, file), func(d document.Document) error { one = d; return nil }); err != nil {
		t.Fatal(err)
	}
	return one
}

// expectLines fails for each line of a file that no line of today's text begins with, because a release may add metrics
// and columns. Comments may change.
func expectLines(t *testing.T, file, today string) {
	t.Helper()
	for line := range strings.Lines(string(readStored(t, file))) {
		if line = strings.TrimSpace(line); !strings.HasPrefix(line, "# HELP") && !strings.Contains("\n"+today, "\n"+line) {
			t.Errorf("%s: the line %q is missing", filepath.Base(file), line)
		}
	}
}

// These choose the strings that must be equal. A sentence that is generated again may be reworded.
func everyText(string) bool        { return true }
func noSentences(text string) bool { return !strings.Contains(text, " ") }

// expectKept fails for each key or value of a JSON file that today's value lacks. New keys are allowed.
func expectKept(t *testing.T, file string, today any, compared func(string) bool) {
	t.Helper()
	expectKeptOf(t, filepath.Base(file), readStored(t, file), today, compared)
}

// expectKeptOf is expectKept for one JSON document of the named file.
func expectKeptOf(t *testing.T, name string, stored []byte, today any, compared func(string) bool) {
	t.Helper()
	encoded, err := json.Marshal(today)
	if err != nil {
		t.Fatal(err)
	}
	values := func(text []byte) map[string]any {
		var root any
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber() // IDs have 64 bits
		if err := d.Decode(&root); err != nil {
			t.Fatal(err)
		}
		byPath := map[string]any{}
		flatten(byPath, "", root)
		return byPath
	}
	now := values(encoded)
	for path, was := range values(stored) {
		is, ok := now[path]
		if text, isText := was.(string); !ok {
			t.Errorf("%s: %s is missing", name, path)
		} else if is != was && (!isText || compared(text)) {
			t.Errorf("%s: %s is %v, and it was %v", name, path, is, was)
		}
	}
}

// flatten stores each value of decoded JSON by its path. Objects and arrays are stored as nil.
func flatten(byPath map[string]any, path string, value any) {
	byPath[path] = nil
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			flatten(byPath, path+"."+key, inner)
		}
	case []any:
		for i, inner := range value {
			flatten(byPath, fmt.Sprintf("%s[%d]", path, i), inner)
		}
	default:
		byPath[path] = value
	}
}
