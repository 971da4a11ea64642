package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// planApp is an app in a directory of init. It records its drills and rehearsals, and runs none.
type planApp struct {
	*policyApp
	t         *testing.T
	jobs      []batch.Job
	rehearsal rehearse.Options
	hosts     runtimes.Options
}

func newPlanApp(t *testing.T) *planApp {
	p := &planApp{policyApp: newRunbookPolicyApp(t), t: t}
	p.scenarios = scenarios.All
	p.disasters = scenarios.Disasters()
	p.validate = drill.Validate
	p.runtime = func(_ context.Context, o runtimes.Options) (harness.Runtime, string, error) {
		p.hosts = o
		return noContainers{}, "", nil
	}
	p.rehearse = func(_ context.Context, _ harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
		p.rehearsal = o
		report := reports.Rehearsal{Verdict: harness.Held}
		report.Source.Location = o.Snapshot
		return report, nil
	}

	drillOfPolicy := p.run
	p.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		p.jobs = append(p.jobs, batch.Job{Scenario: sc, Options: o})
		if o.BackupEvery > 0 {
			return drillOfPolicy(ctx, rt, sc, o)
		}
		report := reports.Report{Schema: 1, Scenario: sc.Name, Verdict: harness.Held, Strikes: []reports.Strike{{}}, Directory: "out"}
		if o.GameDay != nil {
			report.GameDay = &reports.GameDay{}
		}
		return report, nil
	}
	writeExample(t)
	return p
}

// call runs a command line, and fails unless it has this exit code and prints these texts, with any white space.
func (p *planApp) call(line string, code int, texts ...string) {
	p.t.Helper()
	p.stdout.Reset()
	p.stderr.Reset()
	p.code = 0
	p.jobs = nil

	got := p.execute(p.t.Context(), strings.Fields(line)...)
	printed := p.stdout.String() + p.stderr.String()
	if got != code {
		p.t.Fatalf("%s: got exit %d, want %d:\n%s", line, got, code, printed)
	}
	expectTexts(p.t, printed, texts...)
}

// edit replaces a text in the plan.
func (p *planApp) edit(old, text string) {
	p.t.Helper()
	plan := fileText(p.t, planfile.Name)
	expectTexts(p.t, plan, old)
	writeInput(p.t, planfile.Name, strings.Replace(plan, old, text, 1))
}

// same fails unless a value prints as wanted.
func (p *planApp) same(name string, got any, want string) {
	p.t.Helper()
	if fmt.Sprint(got) != want {
		p.t.Errorf("%s: got %v, want %s", name, got, want)
	}
}

func rtoOf(j batch.Job) time.Duration {
	for _, promise := range j.Scenario.Promises {
		if limit, isLimit := promise.(check.OutageWithinLimit); isLimit {
			return limit.Limit
		}
	}
	return 0
}

func TestCommandsShareThePlansObjectives(t *testing.T) {
	p := newPlanApp(t)
	p.edit("prefix-deleted:", "prefix-deleted:\n    rto: 30s")
	p.call("test --victim m1", exitHeld)
	p.same("the RTO of data-lost", rtoOf(p.jobs[0]), "5m0s")
	p.same("the RTO of prefix-deleted", rtoOf(p.jobs[len(p.jobs)-1]), "30s")
	p.same("the runbook of data-lost", p.jobs[0].Options.RunbookName, "runbooks/restore.sh")

	p.call("policy --dry-run", exitHeld, "targets.rto 5m targets.rpo 25h", "sizes 32", "repeat 4", "runbook.disaster data-lost", "16 s in the drills", "disk space about")

	p.call("rehearse --markdown out/r.md", exitHeld)
	r := p.rehearsal
	p.same("the backup, its limits and strict", []any{r.Snapshot, r.RTO, r.MaxAge, r.SkipUnidentified}, "[sample-backup.db 5m0s 25h0m0s false]")
	p.same("the nodes' etcd", p.hosts.Etcd.Version, embedded.Version)
	expectTexts(t, fileText(t, "out/r.md"), "PASSED")
}

func TestEveryCommandReadsDays(t *testing.T) {
	p := newPlanApp(t)
	p.edit("rto: 5m", "rto: 1d\nwithin: 1d12h")
	p.edit("rpo: 25h", "rpo: 2d")

	for _, line := range []string{"gameday quorum-lost --plan firedrill.yaml --within 1.5d", "test quorum-lost --victim m1"} {
		p.call(line, exitHeld)
		p.same(line, []any{rtoOf(p.jobs[0]), p.jobs[0].Options.Within}, "[24h0m0s 36h0m0s]")
	}
	p.call("policy --dry-run", exitHeld, "targets.rto 24h targets.rpo 48h")
	p.call("rehearse", exitHeld)
	p.same("rehearse", []any{p.rehearsal.RTO, p.rehearsal.MaxAge}, "[24h0m0s 48h0m0s]")

	for _, wrong := range []string{"1w", "-1d", "NaNd", "99999d999999h"} {
		p.call("test --rto "+wrong, exitBroke, "is not a duration, such as")
	}
}

func TestADryRunHasTheTitlesOfTheResults(t *testing.T) {
	p := newPlanApp(t)
	p.call("test --dry-run --verbose", exitHeld, "data-lost with backup-damaged", "data-lost, second time", "member-lost (m2 is lost)")
}

func TestAGameDayNextToAPlanUsesItsCluster(t *testing.T) {
	p := newPlanApp(t)
	for _, line := range []string{"gameday quorum-lost", "gameday --surprise", "gameday etcd-partition-minority", "gameday etcd-snapshot-restore"} {
		p.call(line, exitHeld)
		p.same("the cluster of "+line, filepath.Base(p.jobs[0].Options.Cluster), "cluster")
	}
	p.call("gameday quorum-lost --runtime process", exitBroke, "--runtime process")
}

func TestCompleteCommandsIgnoreThePlan(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, planfile.Name, "not: [a plan")
	for _, variable := range []string{planfile.Name, ""} {
		t.Setenv("FIREDRILL_PLAN", variable)
		p.call("rehearse sample-backup.db", exitHeld)
		p.call("policy --dry-run "+runbookSweep, exitHeld)
		p.call("policy --dry-run --interval 1h --sizes 1MiB --procedures etcd-snapshot-restore", exitHeld, "1 h in the drills")
		p.call("gameday quorum-lost --cluster systemd --dry-run", exitHeld, "add --plan firedrill.yaml")
		p.call("chaos --dry-run", exitHeld, "add --plan firedrill.yaml")
	}
}

func TestOnlyRehearseReadsTheBackups(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "runbooks/nightly/real.db", "production")
	p.edit("sample-backup.db", "runbooks/nightly")
	for _, line := range []string{"test member-lost --victim m1", "policy --sizes 1MiB", "gameday"} {
		p.call(line, exitHeld)
		for _, j := range p.jobs {
			if o := j.Options; o.Store != "" || strings.Contains(o.PreloadFrom, "nightly") || !slices.Contains(o.NotCopied, "runbooks/nightly") {
				t.Errorf("%s: got the store %q, the data %q and the exclusions %q, want the backups only among the exclusions", line, o.Store, o.PreloadFrom, o.NotCopied)
			}
		}
	}
	p.call("test member-lost --victim m1 --dry-run --verbose", exitHeld, "it is excluded")
	p.call("test member-lost --victim m1", exitHeld)
	expectTexts(t, strings.Join(p.jobs[0].Options.Flags, " "), "--exclude runbooks/nightly")

	p.edit("runbooks/nightly", "runbooks")
	p.call("test", exitBroke, "must not be copied to the hosts")

	p.edit("backups: runbooks", "")
	p.call("rehearse", exitBroke, "does not specify the location of your backups")
}

func TestPlanWinsOnlyOverTheConfigurationFile(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "config.yaml", "runtime: process\nsizes: [1MiB]\nrpo: 1h\nexpect-key: [/config]\n")
	t.Setenv("FIREDRILL_CONFIG", "config.yaml")
	p.call("policy --dry-run --rto 7m", exitHeld, "targets.rto 7m targets.rpo 25h", "sizes 32")

	p.edit("sample-backup.db", "s3://bucket/etcd/")
	p.edit("max-result-age: 8d", "expect-key: /plan\n  max-age: 2d\n  members: 1")
	t.Chdir("out")
	t.Setenv("FIREDRILL_CONFIG", "../config.yaml")
	p.call("rehearse --plan ../firedrill.yaml", exitHeld)
	r := p.rehearsal
	p.same("the rehearsal", []any{r.Snapshot, r.Prefixes, r.MaxAge, r.Members}, "[s3://bucket/etcd/ [/plan] 48h0m0s 1]")
}

func TestGameDayUsesThePlan(t *testing.T) {
	p := newPlanApp(t)
	p.edit("member-lost:", "member-lost:\n    rto: 30s")
	p.call("gameday member-lost --plan firedrill.yaml --victim m2", exitHeld, "recovered by the runbook replace-member.sh: passed")
	team, comparison := p.jobs[0], p.jobs[1]
	p.same("the team's cluster and limits", []any{team.Options.Cluster, team.Options.Strict, rtoOf(team)}, "[./cluster true 30s]")
	p.same("the number of its runbooks", len(team.Options.GameDay.Runbooks), "7")
	game := team.Options.GameDay
	reference := game.Runbooks[slices.IndexFunc(game.Runbooks, func(rb drill.TeamRunbook) bool { return rb.Path == game.Book[0] })]
	p.same("the reference recovery", []any{filepath.Base(reference.Path), reference.Options.Args[0]}, "[replace-member.sh m2]")
	o := comparison.Options
	p.same("the comparison", []any{o.Victims, o.Runbook.Args[0], o.Strict, o.Twice, o.Seed == team.Options.Seed}, "[[m2] m2 false false true]")
	p.call("run member-lost "+strings.ReplaceAll(strings.Join(o.Flags, " "), "'", ""), exitHeld)
	p.same("the comparison when it is run again", p.jobs[0].Options.Runbook.Args, fmt.Sprint(o.Runbook.Args))

	p.call("gameday", exitHeld)
	p.same("the victims of a surprise's comparison", p.jobs[1].Options.Victims, fmt.Sprint(p.jobs[0].Options.Victims))
	p.call("gameday disk-full --plan firedrill.yaml", exitHeld)
	p.same("the drills of a disaster without a runbook", len(p.jobs), "1")
	p.call("gameday --dry-run", exitHeld, "drill 2 is recovered by the runbook")
	p.same("the drills of a dry run", len(p.jobs), "0")
}

func TestPlanCannotWeakenItsChecksSilently(t *testing.T) {
	p := newPlanApp(t)
	p.edit("strict: true", "preload-from: sample-backup.db\nvalue-size: 4096\nkubernetes-bin: ours")
	p.call("rehearse --kubernetes", exitHeld)
	p.same("the rehearsal's Kubernetes", p.rehearsal.KubernetesBin, "ours")

	p.edit("kubernetes-bin: ours", "")
	p.call("policy --dry-run", exitHeld, "sizes 32 MiB value-sizes 4096")
	p.edit("policy:", "policy:\n  preload-from: sample-backup.db")
	p.call("policy --dry-run", exitBroke, "cannot be combined")

	p.edit("rpo: 25h", "rpo: 0s")
	p.call("rehearse", exitBroke, "the limit is zero")
}

func TestChaosUsesThePlan(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "schedule.yaml", "seed: 1\nmembers: 3\nevents:\n  - defragment m1\n")
	p.call("chaos --plan firedrill.yaml --replay schedule.yaml", exitHeld)
	expectTexts(t, strings.Join(p.jobs[0].Options.Flags, " "), "--cluster ./cluster", "--etcd-version nodes")
}

const forecastOfSweep = "policy --interval 1s --sizes 1MiB --procedures etcd-snapshot-restore --dry-run"

func TestADefaultAppliesToEveryCommandWithItsFlag(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "config.yaml", "rto: 9m\nstrict: true\n")
	t.Setenv("FIREDRILL_CONFIG", "config.yaml")
	t.Setenv("FIREDRILL_MARKDOWN", "drills.md")

	p.call("rehearse sample-backup.db", exitHeld)
	p.same("the rehearsal's limit, and whether it wrote Markdown", []any{p.rehearsal.RTO, exists("drills.md")}, "[9m0s true]")
	p.call("run etcd-snapshot-restore", exitHeld)
	p.same("the RTO of run", rtoOf(p.jobs[0]), "9m0s")
	p.call("gameday quorum-lost --cluster systemd", exitHeld)
	p.same("the limits of a game day", []any{rtoOf(p.jobs[0]), p.jobs[0].Options.Strict}, "[9m0s true]")
	t.Setenv("FIREDRILL_REPEAT", "4")
	p.call(forecastOfSweep, exitHeld, "targets.rto 9m", "repeat 4")
}

func TestAConfigurationFileWithFormerKeysKeepsItsValues(t *testing.T) {
	p := newPlanApp(t)
	t.Setenv("FIREDRILL_CONFIG", "config.yaml")
	for _, text := range []string{"runs: 7\nrepeat: 2", "runs: 7\nvictim: m1\nkubernetes: true\nexpect-members: m1", "policy: {runs: 7}", "runs: 2\npolicy: {repeat: 7}"} {
		writeInput(t, "config.yaml", text)
		p.call(forecastOfSweep, exitHeld, "repeat 7")
	}

	writeInput(t, "config.yaml", "max-outage: 8s\nrto: 9m\nruns: 7\nrehearse: {rto: 3m}")
	p.call("run etcd-snapshot-restore", exitHeld)
	p.same("the drills of run, and their RTO", []any{len(p.jobs), rtoOf(p.jobs[0])}, "[1 8s]")
	p.call("rehearse sample-backup.db", exitHeld)
	p.same("the rehearsal's limit", p.rehearsal.RTO, "3m0s")
}

func TestAFormerFlagOrVariableIsRefused(t *testing.T) {
	p := newPlanApp(t)
	p.call("run etcd-snapshot-restore --max-outage 8s", exitBroke, "--max-outage", "pass --rto")
	p.call("policy --runs 2", exitBroke, "--runs", "pass --repeat")
	p.call("rehearse sample-backup.db --rto 8s", exitBroke, "pass --max-restore-time")
	t.Setenv("FIREDRILL_MAX_OUTAGE", "8s")
	p.call("run etcd-snapshot-restore", exitBroke, "set FIREDRILL_RTO")
	t.Setenv("FIREDRILL_RTO", "9m") // earlier releases gave this only to policy and rehearse
	p.call("run etcd-snapshot-restore", exitBroke, "FIREDRILL_RTO has another value")
	t.Setenv("FIREDRILL_RTO", "8s")
	p.call("run etcd-snapshot-restore", exitHeld)
	p.same("the RTO of run", rtoOf(p.jobs[0]), "8s")
	p.call("rehearse sample-backup.db", exitBroke, "set FIREDRILL_MAX_RESTORE_TIME")
	t.Setenv("FIREDRILL_MAX_RESTORE_TIME", "3m")
	p.call("rehearse sample-backup.db", exitHeld)
}

func TestFilesTakeEitherNameOfAKey(t *testing.T) {
	p := newPlanApp(t)
	for _, keys := range []string{"runs: 7, time_scale: 60", "repeat: 7, time-scale: 60"} {
		writeInput(t, "p.yaml", "policy: {interval: 1h}\nsweep: {sizes: 1MiB, procedures: etcd-snapshot-restore, "+keys+"}")
		p.call("policy p.yaml --dry-run", exitHeld, "repeat 7", "time-scale 60")
	}
	writeInput(t, "p.yaml", "sweep: {runs: 3, repeat: 4}")
	p.call("policy p.yaml", exitBroke, "aliases of the same key")

	p.edit("rto: 5m", "max-outage: 6m")
	p.call("policy --dry-run", exitHeld, "targets.rto 6m")
	p.edit("rpo:", "rto:")
	p.call("test", exitBroke, "max-outage and rto are aliases of the same key")
}
