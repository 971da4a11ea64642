package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// sweepDrills are the drills of a sweep.
type sweepDrills struct {
	*app
	plan      policy.Plan
	scenarios map[string]harness.Scenario
	hosts     hostFlags
	etcdArgs  []string
	keep      bool             // backups in the policy's store
	untried   []policy.Untried // see skipUnsuited

	runtime  harness.Runtime
	dir      string // of the sweep
	datasets datasets
	progress *progress
}

// points returns the combinations that are run.
func (r *sweepDrills) points() []policy.Point {
	return policy.Result{Sweep: r.plan.Sweep, Untried: r.untried}.Points()
}

// skipUnsuited skips procedures for the numbers of members that they do not work with. If
// none works, or the drills are invalid, it returns an error.
func (r *sweepDrills) skipUnsuited() error {
	for _, name := range r.plan.Sweep.Procedures {
		for _, members := range r.plan.Sweep.Members {
			if why := r.whyUnsuited(r.scenarios[name], members); why != "" {
				r.untried = append(r.untried, policy.Untried{Procedure: name, Members: members, Reason: why})
			}
		}
	}
	points := r.points()
	if len(points) == 0 {
		lines := make([]string, len(r.untried))
		for i, u := range r.untried {
			lines[i] = u.String()
		}
		return hint.Add(fmt.Errorf("no procedure works with any of the numbers of members:\n  %s", strings.Join(lines, "\n  ")), "firedrill explain %s shows how many it needs", r.plan.Sweep.Procedures[0])
	}
	for _, p := range points {
		if err := r.validate(r.scenarios[p.Procedure], r.options(p, r.plan.Sweep.Seed)); err != nil {
			return hint.Add(err, "firedrill explain %s shows what it needs", p.Procedure)
		}
	}
	return nil
}

// whyUnsuited returns why a scenario cannot be run with so many members, "" if it can.
func (r *sweepDrills) whyUnsuited(sc harness.Scenario, members int) string {
	if err := r.validate(sc, drill.Options{Members: members}); err != nil {
		return strings.TrimPrefix(err.Error(), drill.ErrUnsuited.Error()+": "+sc.Name+": ")
	}
	if !scenarios.Restores(sc.WithMembers(members)) {
		return "its procedure then restores no backup"
	}
	return ""
}

// options returns the options of a drill: the policy's backups, compressed in time, and the
// promise that no more is lost than they explain.
func (r *sweepDrills) options(p policy.Point, seed int64) drill.Options {
	every := r.plan.Sweep.Scaled(r.plan.Policy.Interval)
	return drill.Options{
		Members: p.Members, Seed: seed, ValueSize: p.ValueSize, Writers: r.plan.Sweep.Writers, Rate: r.plan.Sweep.Rate,
		Out: filepath.Join(r.dir, "drills"), EtcdArgs: r.etcdArgs, Version: version(),
		PreloadFrom: r.datasets[database{p.Size, p.ValueSize}], Within: r.plan.Limit(r.scenarios[p.Procedure].Within, p.Size),

		Store: r.plan.Policy.Store, S3Endpoint: r.plan.Policy.Endpoint, StoreCleared: !r.keep,
		BackupEvery:      every,
		BackupKeep:       harness.Retention{Count: r.plan.Policy.Retention.Count, Age: r.plan.Sweep.Scaled(r.plan.Policy.Retention.Age)},
		BackupUnverified: r.plan.Policy.Verify == policy.VerifyNone,
		Promises:         []harness.Check{check.LossWithinPolicy{Interval: every}},
	}
}

// rerun returns the command that runs one drill again: a sweep of it alone.
func (r *sweepDrills) rerun(p policy.Point, seed int64) string {
	plan := r.plan
	plan.Sweep.Sizes, plan.Sweep.ValueSizes, plan.Sweep.Members = []policy.Size{p.Size}, []int{p.ValueSize}, []int{p.Members}
	plan.Sweep.Procedures, plan.Sweep.Runs, plan.Sweep.Seed = []string{p.Procedure}, 1, seed
	line := []string{"firedrill", "policy"}
	for _, f := range planFlags() {
		if value := plan.Get(f.key); value != policy.Defaults().Get(f.key) {
			line = append(line, "--"+f.flag, words.Quote(value))
		}
	}
	line = append(line, "--runtime", r.runtime.Name())
	for flag, value := range map[string]string{"--image": r.hosts.Image, "--etcd-bin": string(r.hosts.EtcdBin)} {
		if value != "" {
			line = append(line, flag, words.Quote(value))
		}
	}
	line = append(line, r.hosts.podWords()...)
	for _, arg := range r.etcdArgs {
		line = append(line, "--etcd-arg", words.Quote(arg))
	}
	if r.keep {
		line = append(line, "--keep-backups")
	}
	return strings.Join(line, " ")
}

// drill runs one drill of a point.
func (r *sweepDrills) drill(ctx context.Context, p policy.Point, _ int, seed int64) (reports.Report, error) {
	o := r.options(p, seed)
	o.Rerun, o.Progress = r.rerun(p, seed), r.progress.drill()
	return r.run(ctx, r.runtime, r.scenarios[p.Procedure], o)
}

// prepare makes the datasets.
func (r *sweepDrills) prepare(ctx context.Context) (err error) {
	r.datasets = datasets{}
	begun := time.Now()
	for _, p := range r.points() {
		of := database{p.Size, p.ValueSize}
		if r.datasets[of] != "" {
			continue
		}
		r.progress.say(fmt.Sprintf("making a database of %s with values of %d bytes", p.Size, p.ValueSize))
		made, err := r.datasets.make(ctx, r.dir, of)
		if err != nil {
			return fmt.Errorf("make a database of %s with values of %d bytes: %w", p.Size, p.ValueSize, err)
		}
		r.progress.say(made)
	}
	r.progress.say(fmt.Sprintf("datasets made in %.1f s", time.Since(begun).Seconds()))
	return nil
}
