package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mvdan.cc/sh/v3/shell"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

const smallPlan = `cluster: ./cluster
rto: 5m
rpo: 25h
rate: 40
backups: ./backups
policy: {interval: 24h}
disasters:
  data-lost:
    runbook: runbooks/restore.sh
`

// newReadyApp is a statusApp with a plan of one drill, which is ready.
func newReadyApp(t *testing.T) *statusApp {
	s := newStatusApp(t)
	s.must(os.RemoveAll("runbooks"))
	writeInput(t, planfile.Name, smallPlan)
	writeInput(t, "runbooks/restore.sh", "#!/bin/bash\n. \"${0%.sh}.conf\"\nssh m1 sudo chown \"$owner\" /var/lib/etcd\n")
	writeInput(t, "runbooks/restore.conf", "owner=etcd\n")
	writeInput(t, "backups/newest.db", "whole")
	s.call("test", exitHeld)
	s.call("rehearse", exitHeld)
	s.call("status", exitHeld)
	return s
}

// failOnce runs a command whose drills are violated.
func (s *statusApp) failOnce(line string) {
	s.t.Helper()
	s.change = func(r *reports.Report) { r.Verdict = harness.Violated }
	s.call(line, exitViolated)
	s.change = func(*reports.Report) {}
}

// typeLine runs the command that the last output has after a label.
func (s *statusApp) typeLine(label string) (command string) {
	s.t.Helper()
	_, rest, _ := strings.Cut(s.stdout.String(), label)
	command = words.FirstLine(strings.TrimLeft(rest, ": "))
	args, err := shell.Fields(command, nil)
	if err != nil || len(args) < 2 {
		s.t.Fatalf("got no command after %q:\n%s", label, &s.stdout)
	}
	s.code = 0
	if code := s.execute(s.t.Context(), args[1:]...); code != exitHeld {
		s.t.Fatalf("%s: got exit %d, want 0:\n%s%s", command, code, &s.stdout, &s.stderr)
	}
	return command
}

func TestReadyByTypingWhatNextSays(t *testing.T) {
	s := newStatusApp(t)
	s.edit("[32MiB]", "[1MiB]")
	var typed []string
	for range 3 {
		s.call("status", exitInconclusive)
		typed = append(typed, s.typeLine("next:"))
	}
	s.same("commands", typed, "[firedrill test firedrill rehearse firedrill policy]")
	s.call("status", exitHeld, "READY: 16 of 16 drills passed and current, for the example", "this is not your cluster",
		"Do the runbooks work? passed", "Is there a backup? passed", "Is the restore fast enough? passed", "Is the copy current?")

	writeInput(t, "runbooks/free-quota.sh", "#!/bin/bash\ntrue\n")
	s.call("status", exitInconclusive, "15 of 16", "quota-exceeded: runbooks/free-quota.sh")
	before := s.now
	s.same("command", s.typeLine("next:"), "firedrill test --pending")
	s.call("test --pending", exitHeld, "no drill is pending")
	s.same("drills of both commands", s.now.Sub(before).Seconds(), "1")

	s.failOnce("test quorum-lost --victim m1,m3 --replacement none")
	s.call("status", exitViolated)
	s.same("command", s.typeLine("next:"), "firedrill test --only 'quorum-lost (m2 survives), no replacement'")
	s.call("status", exitHeld)

	s.call("test --only data-lots", exitBroke, "data-lots", "firedrill status lists")
	s.call("test --only quorum-lost", exitBroke, "did you mean quorum-lost (m2 survives)")
	s.call("test --pending --shard 1/2", exitBroke, "each shard would find other drills")
}

func TestReadyNeedsEvidence(t *testing.T) {
	s := newReadyApp(t)
	for _, c := range []struct {
		old, text string
		code      int
		want      string
	}{
		{"backups: ./backups", "", exitInconclusive, "no backup of this cluster is known"},
		{"./backups", "./elsewhere", exitInconclusive, "never run rehearsal"},
		{"{interval: 24h}", "{}", exitInconclusive, "the plan has no policy.interval"},
		{"24h", "7d", exitViolated, "between backups; the RPO is 25 h"},
		{"rpo: 25h", "rpo: 24h", exitViolated, "the RPO must be longer"},
		{"rpo: 25h", "rpo: 1h", exitViolated, "24 h between backups; the RPO is 1 h"},
		{"24h", "24h, sizes: [8GiB]", exitInconclusive, "never run restore time: not measured at 8"},
		{"rate: 40", "rate: 4000", exitInconclusive, "changed since 2d ago data-lost: rate"},
		{"rto:", "max-result-age: 1d\nrto:", exitInconclusive, "expired 2d ago data-lost"},
	} {
		writeInput(t, planfile.Name, strings.Replace(smallPlan, c.old, c.text, 1))
		s.call("status", c.code, c.want)
		s.expectRecord("Open 1")
	}

	s.edit("1d", "0s")
	s.call("status", exitBroke, "line 2: max-result-age must be positive")
	writeInput(t, planfile.Name, smallPlan)
	writeInput(t, "cluster/.imported.json", "{}")
	s.call("status", exitInconclusive, "cluster diff never run", "next: firedrill cluster diff")
}

func TestReadyNeedsRecentResults(t *testing.T) {
	s := newReadyApp(t)
	s.now = time.Now().AddDate(0, 0, -426).Add(-2 * time.Hour)
	s.call("test --report drill.json", exitHeld)
	s.changeRehearsal = func(r *reports.Rehearsal) { r.Started = s.now }
	s.call("rehearse --report rehearsal.json", exitHeld)
	s.call("status drill.json rehearsal.json", exitInconclusive, "expired 426d ago data-lost", "expired 426d ago rehearsal")
	s.edit("rto:", "max-result-age: 500d\nrto:")
	s.call("status drill.json rehearsal.json", exitHeld)

	s.now = time.Now().AddDate(1, 0, 0) // a wrong clock
	s.call("test", exitHeld)
	s.now = time.Now()
	s.failOnce("test")
	s.call("status", exitViolated)
}

func TestReadyNeedsNodesThatCanRunTheRunbook(t *testing.T) {
	s := newReadyApp(t)
	for _, c := range []struct{ system, command, want string }{
		{"sudo: password", "ssh m1 sudo true", "cannot use sudo on m1, m2 and m3"},
		{"sudo: password", "ssh root@m1 true", ""},
		{"missing: [curl]", "ssh m1 curl localhost:2379/health", "cannot use curl on m1"},
		{"missing: [curl, flock]", "curl m1:2379/health", ""},
	} {
		writeInput(t, "cluster/cluster.yaml", "system: {"+c.system+"}\n")
		writeInput(t, "runbooks/restore.sh", restoreScript)
		writeInput(t, "runbooks/lib.sh", c.command+"\n")
		s.call("test", exitHeld)
		if c.want == "" {
			s.call("status", exitHeld)
		} else {
			s.call("status", exitViolated, c.want)
			s.expectRecord(c.want, "Open 1")
		}
	}
}

func TestReadyNeedsThePlansOwnBackup(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "backups/newest.db", "truncated")
	s.must(os.Symlink("backups", "link"))
	s.call("rehearse link/ --max-age 26h --members 1", exitViolated)
	s.call("status", exitViolated, "rehearsal: snapshot-whole")

	s.must(os.CopyFS("staging/cluster", os.DirFS("cluster")))
	writeInput(t, "staging/backups/newest.db", "whole")
	writeInput(t, "staging/firedrill.yaml", smallPlan)
	s.call("rehearse staging/backups --plan firedrill.yaml", exitHeld)
	s.call("rehearse --plan staging/firedrill.yaml", exitHeld)
	s.call("status", exitViolated)
	s.must(os.RemoveAll("staging"))
	s.call("status", exitViolated)
	s.expectRecord("NOT READY", "Open 1")

	writeInput(t, "backups/newest.db", "whole")
	rehearseOf := func(members ...string) {
		s.changeRehearsal = func(r *reports.Rehearsal) { r.Snapshot = &reports.RehearsedFile{TakenOf: members} }
		s.call("rehearse ./backups", exitHeld)
	}
	rehearseOf("staging-1")
	s.call("status", exitViolated, "another cluster's backup")
	rehearseOf("m1", "m2", "m4")
	s.must(os.RemoveAll("backups"))
	s.expectRecord("Open 0", "passed when repeated")
	t.Chdir("runbooks")
	s.call("status --plan ../firedrill.yaml ../firedrill-runs", exitHeld)
}

func TestReadyNeedsARehearsalWithTodaysEtcd(t *testing.T) {
	s := newReadyApp(t)
	s.must(os.RemoveAll(defaultRunsDir))
	s.call("test", exitHeld)
	rehearseWith := func(version string) {
		s.changeRehearsal = func(r *reports.Rehearsal) { r.EtcdVersion = version }
		s.call("rehearse", exitHeld)
	}

	rehearseWith("3.5.21")
	s.call("status", exitInconclusive, "rehearsal: etcd-version")
	rehearseWith(embedded.Version)
	s.call("status", exitHeld)
}

func TestReadyWhereverTheKeyIs(t *testing.T) {
	s := newReadyApp(t)
	home := t.TempDir()
	t.Setenv("HOME", home)
	var usedKey string
	s.rehearse = func(ctx context.Context, rt harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
		usedKey = o.Unpacking.AgeIdentity
		return s.rehearseFile(ctx, rt, o)
	}
	writeInput(t, planfile.Name, smallPlan+"rehearse: {age-identity: ~/etcd-backup.key}\n")

	s.call("rehearse --age-identity copy.key", exitHeld)
	s.call("status", exitHeld)
	s.call("rehearse", exitHeld)
	s.same("the plan's key", usedKey, filepath.Join(home, "etcd-backup.key"))
	s.call("status", exitHeld)
}

func TestReadyInANewCloneWithTheResultsOfCI(t *testing.T) {
	s := newReadyApp(t)
	s.must(os.Rename("firedrill-runs", "artifact"))
	s.call("status firedrill-runs artifact", exitHeld)
	s.call("status firedrill-runs absent", exitBroke, "absent")
}

func TestReadyAgainAfterARepair(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "runbooks/restore.conf", "owner=nobody\n")
	s.call("status", exitInconclusive, "changed since 2d ago data-lost: runbooks/restore.conf")
	s.failOnce("test --seed 7")
	writeInput(t, "runbooks/restore.conf", "owner=etcd # repaired\n")
	s.same("command", s.typeLine("run again"), "firedrill test --only data-lost --seed 7")
	s.call("status", exitHeld)
}

func TestReadyAfterARunbookIsRenamed(t *testing.T) {
	s := newReadyApp(t)
	s.failOnce("test")
	s.must(os.Rename("runbooks/restore.sh", "runbooks/recover.sh"))
	s.must(os.Rename("runbooks/restore.conf", "runbooks/recover.conf"))
	s.edit("restore.sh", "recover.sh")
	s.call("test", exitHeld)
	s.expectRecord("Open 0", "closed, because a later run passed with relaxed limits or changed inputs")

	s.must(os.Rename("runbooks/recover.sh", "runbooks/third.sh")) // it now reads third.conf
	s.edit("recover.sh", "third.sh")
	s.call("status", exitInconclusive, "runbooks/third.sh")
}

func TestReadyWhicheverCommandRanTheDrill(t *testing.T) {
	s := newReadyApp(t)
	const run = "run data-lost --cluster cluster/ --runbook ./runbooks/restore.sh --rate "
	s.failOnce(run + "4000")
	s.call("status", exitHeld)
	s.failOnce(run + "40")
	s.call("status", exitViolated)
	s.call(run+"4", exitHeld)
	s.expectRecord("NOT READY", "Open 1")
	s.call(run+"40", exitHeld)
	s.call("status", exitHeld)

	s.edit("rto:", "env: [SITE=prod, TOKEN]\nrto:")
	s.call("test --env SITE=staging", exitHeld)
	s.call("status", exitInconclusive, "data-lost: arguments")
	s.call("test --env TOKEN=secret", exitHeld)
	s.call("status", exitHeld)
}

func TestReadyWithTodaysLimits(t *testing.T) {
	s := newReadyApp(t)
	s.edit("rto: 5m", "rto: 10s")
	s.call("status", exitViolated, "12.34 s; the RTO is 10 s")
	s.call("test", exitViolated)
	s.edit("rto: 10s", "rto: 13s")
	s.call("status", exitHeld)
	s.expectRecord("Open 0", "closed, because the plan was relaxed")

	s.change = func(r *reports.Report) {
		r.Findings = []harness.Finding{
			{Check: "caches-fresh", Kind: harness.Hazard, Verdict: harness.Violated},
			{Check: "lease-terms-kept", Kind: harness.Hazard, Verdict: harness.Violated}, // as releases stored this note
		}
		r.Phases.Redundancy = 20_000
		r.Moments = map[string]int64{string(harness.ProcedureBegan): 1000, string(harness.ProcedureEnded): 21_000}
	}
	s.call("test --strict=false", exitHeld)
	for keys, code := range map[string]int{
		"": exitViolated, "accept-hazard: [caches-fresh]": exitHeld,
		"strict: false\nwithin: 21s": exitHeld, "strict: false\nwithin: 19s": exitInconclusive,
	} {
		writeInput(t, planfile.Name, smallPlan+keys)
		s.call("status", code)
	}

	writeInput(t, planfile.Name, smallPlan+"    complication: [backup-damaged]\naccept-hazard: [caches-fresh]")
	s.call("test --strict=false", exitHeld)
	s.call("status", exitInconclusive, "1 of 2", "backup-damaged: strict")
}

func TestReadyWhateverAGameDayShows(t *testing.T) {
	s := newReadyApp(t)
	game := reports.Report{
		Schema: 1, Drill: "g", Scenario: "data-lost", Cluster: "./cluster", Started: s.now, Verdict: harness.Violated, GameDay: &reports.GameDay{},
		RTO: 30_000, Phases: reports.Phases{Outage: 77_000, Redundancy: 77_000},
		Findings: []harness.Finding{{Check: "outage-within-limit", Kind: harness.Promise, Verdict: harness.Violated}},
	}
	var text strings.Builder
	s.must(game.Encode(&text))
	writeInput(t, "firedrill-runs/game/report.json", text.String())
	s.call("status", exitHeld, "passed 2d ago game day: data-lost, 77.00 s")
	s.expectRecord("Open 0")
	s.edit("rto: 5m", "rto: 1m")
	s.call("status", exitHeld, "failed 2d ago game day")
	s.expectRecord("open, but not part of the plan's status")
}

func TestReadyNeedsARestoreOfThePlansSize(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, sizes: [2MiB]")
	s.call("policy --sizes 1MiB --out firedrill-runs/1", exitHeld)
	s.call("status", exitInconclusive, "not measured at 2", "next: firedrill policy")

	s.report = func(_ int, r *reports.Report) error {
		r.Phases.Outage, r.Phases.Recovered = 400_000, 400_000
		return nil
	}
	s.call("policy --out firedrill-runs/2", exitViolated)
	s.report = nil
	s.call("policy --sizes 1MiB --out firedrill-runs/3", exitHeld)
	s.call("status", exitViolated, "restore time failed")
	s.edit("rto: 5m", "rto: 7m")
	s.call("status", exitHeld, "restore time: 6 min 40 s")
	s.expectRecord("Open 0")
	s.edit("2MiB", "2400KiB")
	s.call("status", exitInconclusive, "not measured at 2")
	s.edit("2400KiB", "2MiB")

	writeInput(t, "runbooks/restore.conf", "sleep 600\n")
	s.call("test", exitHeld)
	s.call("status", exitInconclusive, "restore time: runbooks/restore.conf")
	s.call("policy --repeat 1 --out firedrill-runs/4", exitInconclusive)
	s.call("status", exitInconclusive, "restore time inconclusive", "too few runs", "next: firedrill policy")
	s.call("policy --out firedrill-runs/5", exitHeld)
	s.call("status", exitHeld, "assumes a backup every 24 h")
	s.expectRecord("Open 0")
}

func TestCtrlCEndsReadyUntilTheRunIsRepeated(t *testing.T) {
	s := newStatusApp(t)
	s.clock = func() time.Time { return s.now.Add(time.Second) }
	s.changeRehearsal = func(r *reports.Rehearsal) { r.Started = s.now }
	s.proveBackup()
	s.call("test", exitHeld)
	s.interrupt("test")
	s.interrupt("rehearse")
	s.call("status", exitInconclusive, "0 of 16", "rehearsal missing", "next: firedrill test")
	s.call("test --pending", exitHeld)
	s.call("rehearse", exitHeld)
	s.call("status", exitHeld)
	s.expectRecord("Open 0")
}

func TestReadyAfterASweepIsResumed(t *testing.T) {
	s := newMeasuredApp(t)
	s.interrupt("policy --out firedrill-runs/second")
	s.call("status", exitInconclusive, "restore time missing")
	s.call("policy --resume firedrill-runs/second", exitHeld)
	s.call("status", exitHeld)
}

func TestReadyNeedsARunWithoutTheExcludedFiles(t *testing.T) {
	s := newReadyApp(t)
	s.edit("rto:", "exclude: [runbooks/restore.conf]\nno-user-namespace: false\nrto:")
	s.failOnce("test")

	const run = "run data-lost --cluster ./cluster --runbook runbooks/restore.sh --rate 40"
	s.call(run, exitHeld)
	s.call("status", exitViolated)
	s.call(run+" --exclude ./runbooks/restore.conf", exitHeld)
	s.call("status", exitHeld)

	s.edit("24h", "24h, sizes: [1MiB]")
	const sweep = "policy --cluster ./cluster --runbook runbooks/restore.sh --rate 40 --sizes 1MiB --rto 5m --interval 24h --time-scale 100000 --out firedrill-runs/"
	s.call(sweep+"1", exitHeld)
	s.call("status", exitInconclusive)
	s.call(sweep+"2 --exclude runbooks/restore.conf", exitHeld)
	s.call("status", exitHeld)
}

func TestReadyAssumesNoScheduleIfTheJobsAreOff(t *testing.T) {
	s := newReadyApp(t)
	s.must(results.SaveDiff(defaultRunsDir, results.Diff{Time: s.now, Cluster: "cluster", Verdict: results.DiffUnchanged, NoJobRuns: true}))
	s.call("status", exitInconclusive, "no backup job of the nodes is scheduled", "next: firedrill cluster diff")
}

func TestReadyNeedsTheDeltasOfTheNewestBackup(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "backups/newest.db", "truncated")
	s.call("rehearse", exitViolated)
	s.must(os.Remove("backups/newest.db"))

	const full, delta = "backups/Full-00000000-00000010-1700000000", "backups/Incr-00000011-00000020-1700000060"
	writeInput(t, full, fileText(t, "sample-backup.db"))
	writeInput(t, delta, "[]")
	s.call("rehearse "+full+" --plan firedrill.yaml", exitHeld)
	s.call("status", exitViolated)

	s.must(os.Remove(delta))
	s.call("rehearse "+full+" --plan firedrill.yaml", exitHeld)
	s.call("status", exitHeld)
}

func TestARehearsalThatIsNotStrictDoesNotCountForAPlanThatIs(t *testing.T) {
	s := newReadyApp(t)
	s.must(os.RemoveAll(defaultRunsDir))
	s.call("test", exitHeld)
	s.call("rehearse --strict=false", exitHeld)
	s.call("status", exitInconclusive, "rehearsal: strict")
	s.call("rehearse", exitHeld)
	s.call("status", exitHeld)
}
