package cli

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestStatusOfTheGeneratedPlan(t *testing.T) {
	s := newStatusApp(t)
	s.call("status", exitInconclusive, "NOT PROVEN: 0 of 16", "never run data-lost, second time", "no runbook: certificates-expired", "next: firedrill test")
	s.same("status has created a directory", exists(defaultRunsDir), "false")
	s.proveBackup()
	s.call("test", exitHeld)
	s.call("test", exitHeld)

	var evaluated atomic.Int64
	rejudge := s.rejudge
	s.rejudge = func(dir string) (reports.Report, error) {
		evaluated.Add(1)
		return rejudge(dir)
	}
	s.runtime = nil // status must not call these
	s.validate = nil
	s.console.Style.Width = 80
	s.call("status", exitHeld, "READY: 16 of 16", "passed 2d ago data-lost: 12.34 s", "restore time: 12.34 s in a drill with synthetic data", "next: firedrill policy")
	s.same("evaluated drills", evaluated.Load(), "16")
	lines := strings.Split(s.stdout.String(), "\n")
	if len(lines) > 31 || slices.ContainsFunc(lines, func(line string) bool { return len([]rune(line)) > 80 }) {
		t.Errorf("want at most 31 lines of 80 columns, with the prompt:\n%s", &s.stdout)
	}

	s.call("status --json --prometheus s.prom", exitHeld, `"verdict":"held"`, `"name":"data-lost","state":"passed"`, `"recovery_time_ms":12340`)
	expectTexts(t, fileText(t, "s.prom"), `firedrill_status_ready{plan="firedrill.yaml"} 1`,
		`firedrill_status_drill_state{drill="data-lost",plan="firedrill.yaml",state="passed"} 1`)

	s.must(os.Remove("runbooks/restore.sh"))
	s.call("status --prometheus s.prom", exitBroke, "runbooks/restore.sh")
	expectTexts(t, fileText(t, "s.prom"), `firedrill_status_ready{plan="firedrill.yaml"} 0`)
	s.expectRecord("cannot judge completeness")
	s.call("report record firedrill-runs --plan firedrill.yaml", exitBroke, "runbooks/restore.sh")
}

func TestStatusNoticesChanges(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	s.call("test", exitHeld)
	for _, c := range []struct{ file, old, text, current, want string }{
		{"runbooks/restore.sh", "chown", "true", "12 of 16", "data-lost: runbooks/restore.sh"},
		{"runbooks/lib.sh", "true", "false", "0 of 16", "data-lost: runbooks/lib.sh"},
		{"cluster/m2/etc/default/etcd", "ETCD_", "ETCD_SNAPSHOT_COUNT=5000\nETCD_", "0 of 16", "data-lost: cluster/m2/etc/default/etcd"},
		{planfile.Name, "twice: true", "env: [UNSET_TOKEN]\n    twice: true", "13 of 16", "data-lost: arguments"},
		{planfile.Name, "[backup-damaged]", "all", "16 of 19", "never run data-lost with backup-missing"},
	} {
		before := fileText(t, c.file)
		writeInput(t, c.file, strings.Replace(before, c.old, c.text, 1))
		s.call("status", exitInconclusive, "NOT PROVEN: "+c.current, c.want)
		writeInput(t, c.file, before)
	}

	s.edit("rto: 5m", "rto: 300s # the same")
	for _, unrelated := range []string{"notes.txt", "cluster/.DS_Store"} {
		writeInput(t, unrelated, "{}")
	}
	s.call("status", exitHeld)

	writeInput(t, "runbooks/restore.sh", restoreScript+"true\n")
	s.call("test data-lost --rate 40", exitHeld)
	s.call("status", exitInconclusive, "data-lost: rate", "next: firedrill test --pending")
	s.call("test data-lost --rto 1h --env TOKEN=secret", exitHeld)
	s.call("test prefix-deleted", exitHeld)
	s.call("status", exitHeld)
}

func TestStatusIsNotHiddenByAnotherRun(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	s.change = func(r *reports.Report) {
		if r.Batch.Drill == 1 {
			r.Verdict = harness.Violated
		}
	}
	s.call("test quota-exceeded --repeat 2", exitViolated)
	s.call("status", exitViolated, "failed 2d ago quota-exceeded: members-serve", "next: firedrill test --only quota-exceeded")

	s.change = func(*reports.Report) {}
	s.call("test quota-exceeded --cluster systemd --etcd-version "+embedded.Version, exitHeld)
	s.call("status", exitViolated)

	s.call("test quota-exceeded", exitHeld)
	s.run = func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error) {
		return reports.Report{}, errors.New("no space left")
	}
	s.call("test quota-exceeded", exitBroke)
	s.call("status", exitInconclusive, "quota-exceeded: the run ended without a result")
}

func TestStatusOfTheOtherChecks(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	s.call("test", exitHeld)
	checksum, _, err := layout.Checksums(nil, "cluster")
	s.must(err)
	saveDiff := func(verdict results.DiffVerdict) {
		found := []results.DiffFinding{{Host: "m1", Text: "<b>\x1b[2J"}}
		s.must(results.SaveDiff(defaultRunsDir, results.Diff{Time: s.now, Cluster: "cluster", Verdict: verdict, Differences: found, Checksum: checksum}))
	}
	saveDiff(results.DiffChanged)
	s.call("status", exitViolated, `failed 2d ago cluster diff: m1: <b>\x1b[2J`, "next: firedrill cluster diff --update")
	s.expectRecord("Open 1", "m1: &lt;b&gt;")
	saveDiff(results.DiffIncomplete)
	s.call("status", exitInconclusive, "next: firedrill cluster diff")
	s.must(results.SaveDiff(defaultRunsDir, results.Diff{Time: s.now, Cluster: "staging/cluster", Verdict: results.DiffChanged}))
	s.call("status", exitHeld, "never run cluster diff")
	saveDiff(results.DiffUnchanged)
	s.call("status", exitHeld, "passed 2d ago cluster diff")
	notes := []results.DiffFinding{{Text: "another note"}, {Host: "m1", Text: "the backup job etcd-backup.timer is disabled"}}
	s.must(results.SaveDiff(defaultRunsDir, results.Diff{Time: s.now, Cluster: "cluster", Verdict: results.DiffUnchanged, Notes: notes, Checksum: checksum}))
	s.call("status", exitHeld, "no difference; m1: the backup job etcd-backup.timer is disabled, another note")
	checksum = "of other files"
	saveDiff(results.DiffUnchanged)
	s.call("status", exitHeld, "changed since 2d ago cluster diff")

	testWithSchedule := func(interval time.Duration) {
		s.change = func(r *reports.Report) {
			r.BackupSchedule = &reports.BackupSchedule{Lines: []string{"the cron line"}, Interval: interval.Milliseconds(), RarestInterval: interval.Milliseconds()}
		}
		s.call("test data-lost", exitHeld)
	}
	testWithSchedule(48 * time.Hour)
	s.call("status", exitViolated, "recovery point: up to 48 h between backups; the RPO is 25 h")
	testWithSchedule(6 * time.Hour)
	s.expectRecord("Open 0", "Up to 6 h of etcd&#39;s writes can be lost", "(the cron line)", "22 recovery drills and 1 restore test come from synthetic data")

	writeInput(t, "game.json", `{"schema":1,"drill":"g","scenario":"disk-full","cluster":"./cluster","verdict":"violated","game_day":{}}`)
	s.call("status firedrill-runs game.json", exitHeld, "failed game day: disk-full")
	writeInput(t, "game.json", strings.Replace(fileText(t, "game.json"), "./cluster", "systemd", 1))
	s.call("status firedrill-runs game.json", exitHeld, "game day: disk-full on another cluster")

	writeInput(t, "firedrill-runs/killed/evidence.json", "{")
	s.call("status", exitHeld, "unreadable: firedrill-runs/killed")
}

func TestStatusReadsTheArtifactsOfShards(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	runner := t.TempDir()
	s.call("test --shard 1/2 --report 1.json --out "+runner+"/evidence", exitHeld)
	s.call("test --shard 2/2 --report 2.json --out "+runner+"/gitlab/firedrill-runs", exitHeld)

	// Another checkout has other paths, times and modes.
	project := filepath.Join(t.TempDir(), "ops")
	s.must(os.CopyFS(project, os.DirFS(".")))
	t.Chdir(filepath.Dir(project))
	const line = "status --plan ops/firedrill.yaml ops/firedrill-runs "

	s.must(os.Mkdir("github", 0o700))
	s.must(exec.Command("tar", "--create", "--gzip", "--file", "github/evidence.tar.gz", "--directory", runner, "evidence").Run())
	s.zipOf("github", "downloads/evidence.zip")
	s.zipOf(runner+"/gitlab", "downloads/artifacts.zip")

	s.call(line+"downloads", exitHeld, "READY: 16 of 16")
	s.call(line+"--json github "+runner+"/gitlab downloads/evidence.zip", exitHeld, `"evidence":"github/evidence.tar.gz/evidence/`)
	s.call(line+"github", exitInconclusive, "no result from shard 2 of 2", "--plan ops/firedrill.yaml")
	s.call(line+"ops/1.json ops/2.json", exitHeld, "assumed: the reports that came without their evidence")

	s.now = s.now.Add(24 * time.Hour)
	s.call("test --plan ops/firedrill.yaml --shard 1/2", exitHeld)
	s.call(line+"downloads firedrill-runs", exitInconclusive, "no result from shard 2 of 2")
	s.call("test --plan ops/firedrill.yaml --shard 2/2", exitHeld)
	s.call(line+"downloads firedrill-runs", exitHeld)

	s.call("test quorum-lost --plan ops/firedrill.yaml --shard 2/3", exitHeld)
	s.call(line+"firedrill-runs", exitInconclusive, "no result from shard 1 or 3 of 3")

	writeInput(t, "cut.tar.gz", fileText(t, "github/evidence.tar.gz")[:200])
	s.call(line+"cut.tar.gz", exitBroke, "unpack cut.tar.gz")
	s.call(line+"ops/runbooks", exitBroke, "there is no sweep.json")
	s.call(line+"absent", exitBroke, "absent: no such file")
}

func TestStatusOfReleasedResults(t *testing.T) {
	dir := t.TempDir()
	unzipTo(t, "testdata/released/8eb1ec5-results.zip", dir)
	unzipTo(t, releasedStarterDrill, dir+"/drill")
	s := newStatusApp(t)
	s.rejudge = drill.Rejudge
	t.Chdir(dir + "/plan-starters")

	s.call("status ../drill ../sweep-plan ../rehearsal-plan.json", exitInconclusive, "NOT PROVEN: 0 of",
		"data-lost: unknown, because the run has no checksums", "outdated template: runbooks/restore.sh", "for sample-backup.db", "ago restore time")
}

const releasedStarterDrill = "../../harness/drill/testdata/released/8eb1ec5-real-starter.zip"

func TestStatusIgnoresTheNeighboursOfAStarter(t *testing.T) {
	s := newStatusApp(t)
	t.Chdir(t.TempDir())
	s.call("init", exitHeld) // with the whole scripts, whose messages mention each other
	s.change = func(r *reports.Report) { r.Verdict = harness.Held }
	s.must(os.CopyFS(".", os.DirFS("runbooks")))
	s.must(os.RemoveAll("runbooks"))
	writeInput(t, planfile.Name, strings.ReplaceAll(fileText(t, planfile.Name), "runbooks/", ""))
	s.call("test --junit firedrill.xml --report drills.json --html drills.html", exitHeld)
	s.call("test data-lost --out elsewhere", exitHeld)
	s.call("status --prometheus status.prom", exitInconclusive, "16 of 16")
	writeInput(t, "record.html", "")
	s.expectRecord("16 of 16")
	writeInput(t, "record.html", s.stdout.String())

	for _, name := range []string{"evidence.zip", "evidence/evidence.tar.gz"} {
		writeInput(t, name, "an output next to the runbooks")
	}
	for _, name := range []string{"restore.sh", "rebuild.sh", "replace-member.sh", "free-quota.sh"} {
		writeInput(t, name, fileText(t, name)+"true\n")
	}
	s.call("status --json", exitInconclusive)
	s.same("drills with only a changed runbook", strings.Count(s.stdout.String(), `"changes":["runbook"]`), "16")
	s.same("a starter is outdated", strings.Contains(s.stdout.String(), "outdated"), "false")
}

func TestStatusKeepsAFailedRehearsal(t *testing.T) {
	s := newStatusApp(t)
	s.edit("backups: sample-backup.db", "backups: 'rclone::sftp,host=backup.invalid:/srv/x.db'")
	s.edit("max-result-age: 8d", "min-keys: 100")
	s.edit("sizes: [32MiB]", "")
	s.call("test", exitHeld)
	keys := int64(50)
	s.rehearse = func(_ context.Context, _ harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
		verdict := harness.Held
		if keys < o.MinKeys {
			verdict = harness.Violated
		}
		return reports.Rehearsal{
			Schema: 1, Kind: reports.RehearsalKind, ID: s.nextID(), Started: time.Now(), Verdict: verdict, Limits: o.Limits(), Keys: new(keys),
			Source:   reports.RehearsedSource{Location: "rclone::sftp:/srv/x.db"},
			Findings: []harness.Finding{{Check: "enough-keys", Kind: harness.Promise, Verdict: verdict}},
		}, nil
	}
	s.call("rehearse", exitViolated)
	s.call("status", exitViolated, "rehearsal: enough-keys")
	s.call("rehearse --min-keys 1", exitHeld)
	s.call("status", exitViolated, "50 keys; the minimum is 100")
	s.call("report record firedrill-runs", exitHeld, "<td>open</td>")

	s.edit("min-keys: 100", "min-keys: 10")
	s.call("status", exitHeld)
	s.edit("min-keys: 10", "min-keys: 100")
	keys = 100
	s.call("rehearse", exitHeld)
	s.call("rehearse --min-keys 1", exitHeld)
	s.call("status", exitHeld)
	s.expectRecord("Open 0")
}

func TestStatusOfANewerDrillWithoutAResult(t *testing.T) {
	s := newStatusApp(t)
	s.proveBackup()
	s.call("test", exitHeld)
	id := s.nextID()
	dir := filepath.Join(defaultRunsDir, s.now.Format(batch.StampLayout)+"-data-lost-"+id)
	writeInput(t, dir+"/timeline.jsonl", "")
	s.call("status", exitHeld, "unfinished: "+dir)
	writeInput(t, dir+"/evidence.json", "{")
	s.call("status", exitInconclusive, "data-lost: a newer run is unreadable", "next: firedrill test --pending")
	s.call("test data-lost", exitHeld)
	s.call("status", exitHeld, "unreadable: "+dir)
}

func TestRecordKeepsADeletedFailureOpenUntilItIsRepeated(t *testing.T) {
	s := newStatusApp(t)
	s.must(os.RemoveAll(s.failRestore()))
	writeInput(t, "runbooks/restore.sh", restoreScript)
	s.must(os.Rename(planfile.Name, "other.yaml"))
	repeat := func(want string, change func(*reports.Report)) {
		s.change = change
		s.call("test data-lost --plan other.yaml", exitHeld)
		s.expectRecord(want)
	}
	repeat("Open 1", func(r *reports.Report) { r.Cluster = "staging" })
	repeat("Open 1", func(r *reports.Report) { r.Inputs = &harness.Inputs{Runbook: "other.sh"} })
	repeat("Open 0", func(*reports.Report) {})
}
