package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestAnErrorAfterThePlanIsReadWithdrawsThePass(t *testing.T) {
	s := newMeasuredApp(t)
	rows := map[string]string{"test": "data-lost", "rehearse": "rehearsal", "policy": "restore time"}
	for _, line := range []string{
		"rehearse --encryption-config deleted.yaml", "rehearse backups --pick oldest", "rehearse --report backups/newest.db",
		"test --repeat 0", "test data-lost --only data-lost --etcd-arg=--unknown", "test --report backups/newest.db",
		"policy --time-scale 0", "policy --report backups/newest.db",
	} {
		s.call(line+" --dry-run --etcd-arg=--unknown", exitBroke)
		s.call("status", exitHeld)

		command := strings.Fields(line)[0]
		s.call(line, exitBroke)
		s.call("status --json", exitInconclusive, `"missing_runs":[{"name":"`+rows[command])
		s.call(command+map[string]string{"policy": " --out firedrill-runs/" + s.nextID()}[command], exitHeld)
		s.call("status", exitHeld)
	}

	for command, row := range rows {
		t.Setenv("FIREDRILL_MEMBERS", "many")
		t.Setenv("FIREDRILL_RTO", "soon")
		s.call(command, exitBroke)
		s.must(errors.Join(os.Unsetenv("FIREDRILL_MEMBERS"), os.Unsetenv("FIREDRILL_RTO")))
		s.call("status --json", exitInconclusive, `"name":"`+row+`","state":"missing"`)
	}
}

func TestAVariableThatRehearseRefusesWithdrawsThePass(t *testing.T) {
	s := newReadyApp(t)
	t.Setenv("FIREDRILL_RTO", "5m")
	s.call("rehearse", exitBroke)
	s.call("status", exitInconclusive, "rehearsal missing")
}

func TestOnlyARehearsalOfTheNewestFileWithdrawsThePass(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "backups/notes.txt", "not a backup")
	for _, plan := range []string{"", " --plan firedrill.yaml"} {
		s.call("rehearse backups/notes.txt --pick oldest"+plan, exitBroke)
		s.call("status", exitHeld)
	}

	t.Setenv("FIREDRILL_RTO", "5m")
	s.call("rehearse backups/newest.db --plan firedrill.yaml", exitBroke)
	s.call("status", exitInconclusive, "rehearsal missing")
}

func TestAnAttemptIsRecordedWhereTheDefaultsPutTheResults(t *testing.T) {
	for name, c := range map[string]struct{ line, variable, file string }{
		"a repeated flag":       {"test --rto 1m --rto 2m", "elsewhere", ""},
		"a file with bad YAML":  {"test", "elsewhere", "{"},
		"a file with a bad key": {"test", "", "unknown: 1\ntest: {out: elsewhere}\n"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newReadyApp(t)
			s.must(os.Rename(defaultRunsDir, "elsewhere"))
			s.call("status elsewhere", exitHeld)

			writeInput(t, "config.yaml", c.file)
			t.Setenv("FIREDRILL_CONFIG", "config.yaml")
			if c.variable != "" {
				t.Setenv("FIREDRILL_OUT", c.variable)
			}
			s.call(c.line, exitBroke)
			writeInput(t, "config.yaml", "")
			s.call("status elsewhere", exitInconclusive, "0 of 1 drill")
		})
	}
}

func TestABrokenTestWithdrawsTheDrillsThatItWouldHaveRun(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, planfile.Name, smallPlan+"  quorum-lost:\n    runbook: runbooks/restore.sh\n  member-lost:\n    runbook: runbooks/restore.sh\n")
	s.call("test", exitHeld)
	if left, _ := filepath.Glob(defaultRunsDir + "/*attempt*"); len(left) > 0 {
		t.Errorf("got %q after a complete run, want no attempt", left)
	}

	s.runtime = func(context.Context, runtimes.Options) (harness.Runtime, string, error) {
		return nil, "", errors.New("the engine is down")
	}
	s.call("test quorum-lost --repeat 0", exitBroke)
	s.call("status", exitInconclusive, "2 of 3 drills passed")
	s.call("test --shard 2/3", exitBroke)
	s.call("status", exitInconclusive, "2 of 3 drills passed")
	s.call("test", exitBroke)
	s.call("status", exitInconclusive, "0 of 3 drills passed")
}

func TestTheRecoveryPointNeedsABackup(t *testing.T) {
	const unproven = `"name":"recovery point","state":"never run"`
	s := newReadyApp(t)
	s.call("status --json", exitHeld, `"name":"recovery point","state":"passed"`)
	for _, backups := range []string{"", "backups: ./elsewhere"} {
		writeInput(t, planfile.Name, strings.Replace(smallPlan, "backups: ./backups", backups, 1))
		s.call("status --json", exitInconclusive, unproven)
	}

	writeInput(t, planfile.Name, smallPlan)
	writeInput(t, "backups/newest.db", "truncated")
	s.changeRehearsal = func(r *reports.Rehearsal) { r.Source = reports.RehearsedSource{Location: r.Source.Location} } // it found none
	s.call("rehearse", exitViolated)
	s.call("status --json", exitViolated, unproven)
}
