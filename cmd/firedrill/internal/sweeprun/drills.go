package sweeprun

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// Choose finds the plan's procedures among the scenarios. It skips a procedure for the numbers of members that it does not
// work with. It returns an error if no drill is left, or if one is invalid.
func (s *Sweep) Choose(all []harness.Scenario) error {
	s.scenarios = map[string]harness.Scenario{}
	var restoring []string
	for _, sc := range all {
		if scenarios.Restores(sc) {
			s.scenarios[sc.Name], restoring = scenarios.ByBackup(sc), append(restoring, sc.Name)
		}
	}
	var reasons string
	for _, name := range s.Plan.Sweep.Procedures {
		sc, restores := s.scenarios[name]
		switch {
		case !slices.ContainsFunc(all, func(sc harness.Scenario) bool { return sc.Name == name }):
			return usage.Unknown("procedure", name, restoring, "these restore a backup: "+strings.Join(restoring, ", "))
		case !restores:
			return hint.Add(fmt.Errorf("scenario %s restores no backup, so it cannot test a policy", name), "these do: %s", strings.Join(restoring, ", "))
		}
		for _, members := range s.Plan.Sweep.Members {
			if u := (policy.Untried{Procedure: name, Members: members, Reason: s.whyUnsuited(sc, members)}); u.Reason != "" {
				s.Untried, reasons = append(s.Untried, u), reasons+"\n  "+u.String()
			}
		}
	}
	if len(s.points()) == 0 {
		return hint.Add(errors.New("no procedure works with any of the numbers of members:"+reasons), "firedrill explain %s shows how many it needs", s.Plan.Sweep.Procedures[0])
	}
	for _, p := range s.points() {
		if s.isRunbook(p.Procedure) {
			if err := s.Validate(s.Runbook.Scenario, s.options(p, s.Plan.Sweep.Seed)); err != nil {
				return err
			}
		} else if err := s.Validate(s.scenarios[p.Procedure], s.options(p, s.Plan.Sweep.Seed)); err != nil {
			return hint.Add(err, "firedrill explain %s shows what it needs", p.Procedure)
		}
	}
	return nil
}

// points returns the combinations that are run.
func (s *Sweep) points() []policy.Point {
	return policy.Result{Sweep: s.Plan.Sweep, Untried: s.Untried}.Points()
}

// whyUnsuited returns why a scenario cannot be run with so many members, "" if it can.
func (s *Sweep) whyUnsuited(sc harness.Scenario, members int) string {
	if err := s.Validate(sc, drill.Options{Members: members}); err != nil {
		return drill.WhyUnsuited(err)
	}
	if !scenarios.Restores(sc.WithMembers(members)) {
		return "its procedure then restores no backup"
	}
	return ""
}

// options returns the options of a drill: the policy's backups, compressed in time, and the
// promise that no more is lost than they explain.
func (s *Sweep) options(p policy.Point, seed int64) drill.Options {
	every := s.Plan.Sweep.Scaled(s.Plan.Policy.Interval)
	data := s.datasets[dataKind{p.Size, p.ValueSize}]
	o := drill.Options{
		Members: p.Members, Seed: seed, ValueSize: p.ValueSize, Writers: s.Plan.Sweep.Writers, Rate: s.Plan.Sweep.Rate,
		Out: filepath.Join(s.Dir, "drills"), EtcdArgs: s.EtcdArgs, Version: s.Version,
		PreloadFrom: data.path, PreloadInfo: data.info, Within: s.Plan.Limit(s.scenarios[p.Procedure].Within, p.Size),

		Store: s.Plan.Policy.Store, S3Endpoint: s.Plan.Policy.Endpoint, StoreCleared: !s.KeepBackups,
		BackupEvery:      every,
		BackupKeep:       harness.Retention{Count: s.Plan.Policy.Retention.Count, Age: s.Plan.Sweep.Scaled(s.Plan.Policy.Retention.Age)},
		BackupUnverified: s.Plan.Policy.Verify == policy.VerifyNone,
		Promises:         []harness.Check{check.LossWithinPolicy{Interval: every}},
	}
	if s.isRunbook(p.Procedure) {
		o.Cluster, o.Runbook, o.Within = s.Plan.Sweep.Runbook.Cluster, s.Runbook.Options, s.Plan.Limit(drill.RunbookWithin, p.Size)
	}
	return o
}

func (s *Sweep) isRunbook(procedure string) bool { return procedure == s.Plan.Sweep.Runbook.Name() }

// planOfOne returns the plan of a sweep that has only this drill, without the values of the runbook's variables and input.
func (s *Sweep) planOfOne(p policy.Point, seed int64) policy.Plan {
	plan := s.Plan
	plan.Sweep.Runbook = WithoutValues(plan.Sweep.Runbook)
	plan.Sweep.Sizes, plan.Sweep.ValueSizes, plan.Sweep.Members = []policy.Size{p.Size}, []int{p.ValueSize}, []int{p.Members}
	plan.Sweep.Procedures, plan.Sweep.Runs, plan.Sweep.Seed = nil, 1, seed
	if !s.isRunbook(p.Procedure) {
		plan.Sweep.Procedures, plan.Sweep.Runbook = []string{p.Procedure}, policy.Runbook{}
	}
	return plan
}
