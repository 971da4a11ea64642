package sweeprun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// Choose finds the plan's procedures among the scenarios. It skips a procedure for the numbers of members that it does not
// work with. It returns an error if no drill is left, or if one is invalid.
func (s *Sweep) Choose(all []harness.Scenario) error {
	recoveries := map[string]harness.Scenario{}
	var restoring []string
	for _, sc := range all {
		if scenarios.Restores(sc) {
			recoveries[sc.Name] = scenarios.ByBackup(sc)
			restoring = append(restoring, sc.Name)
		}
	}
	var reasons strings.Builder
	for _, name := range s.Plan.Sweep.Procedures {
		sc, restores := recoveries[name]
		switch {
		case !slices.ContainsFunc(all, func(sc harness.Scenario) bool { return sc.Name == name }):
			return words.Unknown("procedure", name, restoring, "these scenarios restore a backup: "+strings.Join(restoring, ", "))
		case !restores:
			return hint.Add(fmt.Errorf("scenario %s does not restore a backup, so it cannot test a policy", name),
				"these scenarios restore a backup: %s", strings.Join(restoring, ", "))
		}
		for _, members := range s.Plan.Sweep.Members {
			if u := (policy.Untried{Procedure: name, Members: members, Reason: s.whyUnsuited(sc, members)}); u.Reason != "" {
				s.Untried = append(s.Untried, u)
				reasons.WriteString("\n  " + u.String())
			}
		}
	}
	if len(s.points()) == 0 {
		return hint.Add(errors.New("no procedure supports any of the requested cluster sizes:"+reasons.String()),
			"firedrill explain %s shows the required number of members", s.Plan.Sweep.Procedures[0])
	}

	for _, disaster := range scenarios.Disasters() {
		if disaster.Name == cmp.Or(s.Plan.Sweep.Runbook.Disaster, "data-lost") {
			recoveries[s.Plan.Sweep.Runbook.Name()] = disaster
		}
	}
	return s.planJobs(recoveries)
}

// planJobs creates and validates the drill for each configuration of the sweep. recoveries maps the names of the procedures and
// the runbook to their scenarios.
func (s *Sweep) planJobs(recoveries map[string]harness.Scenario) error {
	s.jobs = map[policy.Point]batch.Job{}
	for _, p := range s.points() {
		j, err := s.Job(recoveries[p.Procedure], s.planOfOne(p, s.Plan.Sweep.Seed))
		if err != nil {
			return err
		}
		s.addPolicy(&j, p)
		s.jobs[p] = j

		err = s.Validate(j.Scenario, j.Options)
		if !s.isRunbook(p.Procedure) {
			err = hint.Add(err, "firedrill explain %s shows the scenario's requirements", p.Procedure)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// points returns the configurations to run.
func (s *Sweep) points() []policy.Point { return s.planned().Points() }

// planned returns a result that has only the configurations. A resumed sweep measures the loss as it did before.
func (s *Sweep) planned() policy.Result {
	r := policy.Result{Sweep: s.Plan.Sweep, Untried: s.Untried, LossSize: s.Plan.Sweep.LossSize()}
	if s.Stored != nil {
		r.LossSize = s.Stored.LossSize
	}
	return r
}

// isRestoreOnly reports whether the drills of a configuration have drill.Options.RestoreOnly.
func (s *Sweep) isRestoreOnly(p policy.Point) bool { return !s.planned().MeasuresLoss(p) }

// usesSnapshot reports whether the drills of a configuration start from the user's snapshot.
func (s *Sweep) usesSnapshot(p policy.Point) bool {
	return s.Plan.Sweep.PreloadFrom != "" && slices.Contains(s.Plan.Sweep.Sizes, p.Size)
}

// whyUnsuited returns why a scenario cannot be run with so many members, "" if it can.
func (s *Sweep) whyUnsuited(sc harness.Scenario, members int) string {
	if err := s.Validate(sc, drill.Options{Members: members}); err != nil {
		return drill.WhyUnsuited(err)
	}
	if !scenarios.Restores(sc.WithMembers(members)) {
		return "the procedure does not restore a backup at this cluster size"
	}
	return ""
}

// retryInterval is how soon a drill with a single backup repeats one that has failed.
const retryInterval = 10 * time.Second

// addPolicy applies the policy to a drill. It sets the backup schedule, sped up by the time scale, adds a check that the data
// loss is consistent with that schedule, and adjusts the deadline to the database size.
func (s *Sweep) addPolicy(j *batch.Job, p policy.Point) {
	o := &j.Options
	retention := s.Plan.Policy.Retention
	o.BackupEvery = s.Plan.Sweep.Scaled(s.Plan.Policy.Interval)
	o.BackupKeep = harness.Retention{Count: retention.Count, Age: s.Plan.Sweep.Scaled(retention.Age)}
	o.BackupUnverified = s.Plan.Policy.Verify == policy.VerifyNone
	o.StoreCleared = !s.KeepBackups
	if s.isRestoreOnly(p) {
		o.RestoreOnly = true
		o.BackupEvery = min(o.BackupEvery, retryInterval)
	} else {
		o.Promises = []harness.Check{check.LossWithinPolicy{Interval: o.BackupEvery}}
	}

	usual := j.Scenario.Within
	if s.isRunbook(p.Procedure) {
		usual = drill.RunbookWithin
	}
	o.Within = s.Plan.Limit(usual, p.Size)
	o.ValueSize = p.ValueSize
	o.Out = filepath.Join(s.Dir, "drills")
}

// runDrill runs the drill of one configuration with a seed. rt is the runtime for documented procedures; a runbook uses
// s.RealHosts.
func (s *Sweep) runDrill(ctx context.Context, rt harness.Runtime, p policy.Point, seed int64) (reports.Report, error) {
	if err := s.Snapshot.checkUnchanged(); err != nil {
		return reports.Report{}, err
	}

	o := s.jobs[p].Options
	o.Seed = seed
	o.Rerun = s.Rerun(s.planOfOne(p, seed))
	o.Progress = s.showStage()
	if o.RestoreOnly {
		o.Progress = s.sayPhase
	}
	if data, isGenerated := s.datasets[dataKind{p.Size, p.ValueSize}]; isGenerated {
		o.PreloadFrom = data.path
		o.PreloadInfo = data.info
		o.PreloadKeys = data.keys
	}
	if s.isRunbook(p.Procedure) {
		rt = s.RealHosts
		o.KubernetesBin = s.KubernetesBin
	}
	return s.Drill(ctx, rt, s.jobs[p].Scenario, o)
}

func (s *Sweep) isRunbook(procedure string) bool { return procedure == s.Plan.Sweep.Runbook.Name() }

// planOfOne returns the plan of a sweep that has only this drill.
func (s *Sweep) planOfOne(p policy.Point, seed int64) policy.Plan {
	plan := s.Plan
	one := &plan.Sweep
	one.Sizes = []policy.Size{p.Size}
	one.ValueSizes = []int{p.ValueSize}
	one.Members = []int{p.Members}
	one.Runs = 1
	one.Seed = seed
	if s.usesSnapshot(p) {
		one.Sizes = nil
	} else {
		one.PreloadFrom = ""
	}

	if s.isRunbook(p.Procedure) {
		one.Procedures = nil
	} else {
		one.Procedures = []string{p.Procedure}
		one.Runbook = policy.Runbook{}
	}
	return plan
}
