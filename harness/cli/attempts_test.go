package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
)

// newMeasuredApp is a ready statusApp whose plan also needs a sweep. Its drills begin at the real time.
func newMeasuredApp(t *testing.T) *statusApp {
	s := newReadyApp(t)
	s.change = func(r *reports.Report) { r.Started = time.Now() }
	s.edit("24h", "24h, sizes: [1MiB]")
	s.call("policy --out firedrill-runs/first", exitHeld)
	s.call("status", exitHeld)
	return s
}

// The moments at which kill ends a command.
const (
	atTheRuntime = "while it waits for the runtime"
	inTheRun     = "in its first run"
)

// kill leaves the results and the directory out as they are in the middle of a command, as SIGKILL does.
func (s *statusApp) kill(line, moment string) {
	s.t.Helper()
	runtime, run, rehearsal := s.runtime, s.run, s.rehearse
	defer func() { s.runtime, s.run, s.rehearse = runtime, run, rehearsal }()
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()

	saved := s.t.TempDir()
	save := func() error {
		cancel()
		return errors.Join(ctx.Err(), os.CopyFS(saved, os.DirFS(".")))
	}
	s.run = func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error) {
		return reports.Report{}, save()
	}
	s.rehearse = func(context.Context, harness.Runtime, rehearse.Options) (reports.Rehearsal, error) {
		return reports.Rehearsal{}, save()
	}
	if moment == atTheRuntime {
		s.runtime = func(context.Context, runtimes.Options) (harness.Runtime, string, error) { return nil, "", save() }
	}
	s.execute(ctx, strings.Fields(line)...)
	for _, dir := range []string{defaultRunsDir, "out"} {
		s.must(os.RemoveAll(dir))
		s.must(os.CopyFS(dir, os.DirFS(filepath.Join(saved, dir))))
	}
}

func TestAKilledCommandEndsReadyAndLeavesNoOlderReport(t *testing.T) {
	const files = " --report out/r.json --junit out/r.xml --html out/r.html --markdown out/r.md"
	s := newMeasuredApp(t)
	for command, row := range map[string]string{
		"test": "data-lost", "run data-lost --cluster ./cluster --runbook runbooks/restore.sh --rate 40 --exclude backups": "data-lost",
		"rehearse": "rehearsal", "policy --out firedrill-runs/DIR": "restore time",
	} {
		next := func() string { return strings.Replace(command, "DIR", s.nextID(), 1) + files }
		s.call(next(), exitHeld)
		for _, moment := range []string{atTheRuntime, inTheRun} {
			t.Log(command, "is killed", moment)
			s.kill(next(), moment)
			s.call("status --json", exitInconclusive, `"name":"`+row+`","state":"missing"`, `"missing_runs":[{"name":"`+row)
			for _, name := range []string{"r.json", "r.xml", "r.html", "r.md"} {
				s.same(name, fileText(t, "out/"+name), "")
			}
			s.call(next(), exitHeld)
			s.call("status", exitHeld)
		}
	}
}

func TestAKilledRehearsalKeepsOnlyTheTimeOfTheLastSuccess(t *testing.T) {
	s := newReadyApp(t)
	s.call("rehearse --prometheus out/r.prom", exitHeld)
	s.kill("rehearse --prometheus out/r.prom", inTheRun)
	expectTexts(t, fileText(t, "out/r.prom"), `firedrill_rehearsal_success{source="./backups"} 0`, "last_success_timestamp_seconds")
}

func TestAnAttemptAffectsOnlyItsOwnRow(t *testing.T) {
	s := newMeasuredApp(t)
	writeInput(t, "other/newest.db", "whole")
	writeInput(t, "other/restore.sh", restoreScript)
	for _, line := range []string{
		"rehearse other", "rehearse other --plan firedrill.yaml", "test --cluster systemd",
		"run data-lost --cluster ./cluster --runbook other/restore.sh",
		"policy --cluster ./cluster --runbook other/restore.sh --interval 1h --sizes 1MiB --out firedrill-runs/other",
	} {
		s.kill(line, inTheRun)
		s.call("status", exitHeld)
	}

	s.failOnce("test")
	s.kill("test", inTheRun)
	s.call("status", exitViolated)
}

func TestTheArtifactOfAKilledJobEndsReady(t *testing.T) {
	s := newMeasuredApp(t)
	s.kill("test --out out/evidence", atTheRuntime)
	hidden, err := filepath.Glob("out/evidence/.*")
	s.must(err)
	for _, file := range hidden { // GitHub leaves them out
		s.must(os.Remove(file))
	}
	s.zipOf("out", "evidence.zip")
	s.call("status firedrill-runs evidence.zip", exitInconclusive, "data-lost: the run ended without a result")
	s.call("test", exitHeld)
	s.call("status firedrill-runs evidence.zip", exitHeld)
}

func TestAClusterDiffThatHangsEndsReady(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "bin/ssh", "#!/bin/sh\nexit 255\n")
	s.must(os.Chmod("bin/ssh", 0o700))
	bin, err := filepath.Abs("bin")
	s.must(err)
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	checksum, _, err := layout.Checksums(nil, "cluster")
	s.must(err)
	s.must(results.SaveDiff(defaultRunsDir, results.Diff{Time: s.now, Cluster: "cluster", Verdict: results.DiffUnchanged, Checksum: checksum}))

	s.call("cluster diff m1 --dry-run", exitHeld)
	s.call("cluster diff m1 --prefer nodes", exitBroke)
	s.call("status", exitHeld, "passed 2d ago cluster diff")

	ctx, cancel := context.WithCancel(t.Context())
	cancel() // as timeout does
	s.execute(ctx, "cluster", "diff", "m1")
	s.call("status", exitInconclusive, "cluster diff missing")
}

func TestALaterRepetitionDoesNotReplaceOneWithoutAResult(t *testing.T) {
	for broken := 1; broken <= 2; broken++ {
		s := newReadyApp(t)
		s.change = func(r *reports.Report) { r.Started = time.Now().Add(time.Minute) } // as if both had run in parallel
		s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
			if o.Batch.Drill == broken {
				return reports.Report{}, errors.New("no space left on device")
			}
			return s.storeDrills(ctx, rt, sc, o)
		}
		s.call("test --repeat 2", exitBroke)
		s.call("status --json", exitInconclusive, `"name":"data-lost","state":"missing"`)
	}
}

func TestASweepIsNotResumedWithOtherInputs(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, sizes: [1MiB]")
	for dir, start := range map[string]string{
		"out/planned":   "policy",
		"out/unplanned": "policy --cluster ./cluster --runbook runbooks/restore.sh --interval 1h --sizes 1MiB --repeat 3 --exclude other",
	} {
		s.interrupt(start + " --env MODE=fast --out " + dir)
		resume := "policy --resume " + dir + " --env MODE="
		for file, want := range map[string]string{"runbooks/restore.conf": "the runbook's other files", "cluster/cluster.yaml": "the cluster's files"} {
			original := fileText(t, file)
			writeInput(t, file, "ssh-port: 2222\n")
			s.call(resume+"fast", exitBroke, want)
			writeInput(t, file, original)
		}
		s.call(resume+"slow", exitBroke, "the values of --env and --input")
		s.call(resume+"fast --base-image other", exitBroke, "the flags for the hosts")
		s.same("the runs of "+dir, len(stored(t, dir).Runs), "0")

		writeInput(t, "runbooks/nohup.out", dir)
		s.call(resume+"fast", exitHeld)
		s.must(os.Remove("runbooks/nohup.out"))
	}
}
