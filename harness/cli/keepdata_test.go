package cli

import (
	"context"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestKeepDataReachesEveryDrillOnlyIfItIsTyped(t *testing.T) {
	s := newReadyApp(t)
	t.Setenv("FIREDRILL_KEEP_DATA", "true")
	run := s.run
	kept := map[bool]int{}
	s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		kept[o.KeepData]++
		return run(ctx, rt, sc, o)
	}
	for line, want := range map[string]string{
		"test":                        "map[false:1]",
		"test --repeat 2 --keep-data": "map[true:2]",
		"run data-lost --cluster ./cluster --runbook runbooks/restore.sh --repeat 2 --keep-data": "map[true:2]",
		"policy --sizes 1MiB --keep-data": "map[true:4]",
	} {
		clear(kept)
		s.call(line, exitHeld)
		s.same("the drills of "+line, kept, want)
	}
}

func TestTheCommandThatResumesASweepKeepsTheData(t *testing.T) {
	p := newPlanApp(t)
	writeInput(t, "firedrill.yaml", smallPlan)
	p.interrupt(t, "--sizes 1MiB --keep-data --out s")
	expectTexts(t, p.stderr.String(), "--resume s --plan firedrill.yaml --keep-data resumes")

	p.call("policy --resume s --plan firedrill.yaml --keep-data", exitHeld)
	p.same("KeepData", p.jobs[0].Options.KeepData, "true")

	p.interrupt(t, "--sizes 1MiB --keep-data --out without")
	p.call("policy --resume without --plan firedrill.yaml", exitHeld)
}
