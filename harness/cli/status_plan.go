package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// statusPlan returns what the plan in a file requires today. Variables and the configuration file have no part in it, so that
// all machines agree.
func (a *app) statusPlan(file string) (*status.Plan, error) {
	plan, err := a.readPlan(file)
	if err != nil {
		return nil, err
	}

	p := &status.Plan{Path: file, Digest: plan.Digest(), Salts: salts.Read(plan, a.saltFile), WithoutRunbook: names(a.disasters)}
	p.Cluster = locationOf(plan, "cluster")
	p.Backups = locationOf(plan, planfile.Backups)
	if err := setObjectives(p, plan); err != nil {
		return nil, err
	}

	var cluster drill.ClusterFacts
	withoutFlags := a.forParsing().testCommand()
	for i, d := range plan.Disasters {
		r, err := a.requestOf(withoutFlags, d)
		if err == nil && i == 0 { // all disasters have the same cluster
			cluster, err = drill.ReadCluster(r.options.drill)
		}
		if err != nil {
			return nil, err
		}
		if reason := whyUnwritten(r); reason != "" {
			p.Unwritten = append(p.Unwritten, status.Unwritten{Disaster: d.Name, Runbook: r.options.runbook.path, Reason: reason})
			if p.ClusterChecksum, _, err = drill.ClusterChecksums(r.options.drill); err != nil {
				return nil, err
			}
			if p.Measured == d.Name {
				p.Measured = ""
			}
			continue
		}
		if err := a.addPlannedDrills(p, plan, r, cluster); err != nil {
			return nil, withPlanLocation(&d, err)
		}
		p.WithoutRunbook = except(p.WithoutRunbook, []string{d.Name})
	}
	p.RetentionDrill = a.retentionDrill(withoutFlags, plan)
	p.IsImported = cluster.IsImported()
	p.HasJob = cluster.Job != ""
	p.HasStarterJob = cluster.HasStarterJob()
	p.MemberNames = cluster.MemberNames()
	if err := a.forParsing().addPlannedRehearsal(p, plan); err != nil {
		return nil, err
	}
	if err := a.forParsing().addPlannedSweep(p, plan, cluster); err != nil {
		return nil, err
	}
	return p, nil
}

// whyUnwritten returns why init could not write a runbook that is missing, or "". Any other missing runbook is a mistake in the plan.
func whyUnwritten(r request) string {
	if exists(r.options.runbook.path) || !slices.Contains(starter.Disasters, r.scenario.Name) {
		return ""
	}
	_, err := starter.For(r.options.drill, r.scenario.Name)
	if !errors.Is(err, starter.ErrNoFit) {
		return ""
	}
	reason, _ := hint.Cut(err.Error())
	return reason
}

// locationOf returns a top-level key as results store it: without credentials.
func locationOf(plan planfile.Plan, key string) status.Location {
	path := plan.Top.Value(key)
	return status.Location{Path: snapshot.Redacted(path), Subject: snapshot.Redacted(plan.Relative(plan.Top[key], path))}
}

func setObjectives(p *status.Plan, plan planfile.Plan) error {
	ofSweep := plan.Top
	if d, err := measuredDisaster(plan, plan.Policy.Value("disaster")); err == nil {
		p.Measured = d.Name
		ofSweep = d.Settings
	}

	parse := func(settings planfile.Settings, key string, limit *time.Duration) error {
		if settings.Value(key) == "" {
			return nil
		}
		if err := (*policy.Duration)(limit).UnmarshalText([]byte(settings.Value(key))); err != nil {
			return fmt.Errorf("%s: %w", settings[key].Place, err)
		}
		if *limit <= 0 {
			return hint.Add(fmt.Errorf("%s: %s must be positive, got %s", settings[key].Place, key, settings.Value(key)), "set a duration, or remove the key")
		}
		return nil
	}
	p.MaxResultAge = status.DefaultMaxResultAge
	return cmp.Or(
		parse(ofSweep, "rto", &p.RTO),
		parse(plan.Top, "rpo", &p.RPO),
		parse(plan.Policy, "interval", &p.Interval),
		parse(plan.Top, planfile.MaxResultAge, &p.MaxResultAge),
		parse(plan.Rehearse, planfile.MaxResultAge, &p.MaxRehearsalAge),
	)
}

// addPlannedRehearsal adds what `firedrill rehearse` would use without any flag.
func (a *app) addPlannedRehearsal(p *status.Plan, plan planfile.Plan) error {
	var o rehearseOptions
	c := a.rehearseCommand(&o)
	if err := a.applyRehearsalPlan(c, &o, plan); err != nil {
		return err
	}
	planned := rehearsalInputs(plan, c.Flags(), p.Backups.Path)
	p.Rehearsal = status.Rehearsal{Limits: *o.options.Limits(), Members: o.options.Members}
	p.Rehearsal.Inputs.PlanInputs = planned.PlanInputs
	p.Rehearsal.Inputs.Released.Checksums = planned.run.releasedChecksumsOfKeys()
	if o.hosts.Image == "" && o.hosts.EtcdBin == "" {
		p.Rehearsal.EtcdVersion = cmp.Or(o.hosts.etcdVersion, embedded.Version)
		p.Rehearsal.IsBuiltIn = p.Rehearsal.EtcdVersion == embedded.Version
	}
	return nil
}

// addPlannedSweep adds what `firedrill policy` would measure without any flag.
func (a *app) addPlannedSweep(p *status.Plan, plan planfile.Plan, cluster drill.ClusterFacts) error {
	size, err := largestPlannedSize(plan)
	p.Size = policy.Size(cmp.Or(size, cluster.DatabaseBytes))
	p.HasSizes = size > 0
	d, isMeasured := plan.Disaster(p.Measured)
	if err != nil || !isMeasured {
		return err
	}

	c := a.policyCommand()
	run := sweepRun(plan, d, c.Flags())
	if err := a.applyPlan(c, run.settings); err != nil {
		return err
	}
	p.HasOwnData = run.value("preload-from") != ""
	if p.HasOwnData {
		p.Size = 0 // the snapshot sets the size
	}
	inputs, err := run.runbookInputs(a.cache)
	p.SweepInputs = inputs.Inputs
	return err
}

// addPlannedDrills adds the drills that test would run for a disaster. Unlike expand, it neither parses the runbook nor asks what
// this machine supports.
func (a *app) addPlannedDrills(p *status.Plan, plan planfile.Plan, r request, cluster drill.ClusterFacts) error {
	jobs, err := a.victimJobs(r.options, r.scenario)
	if err != nil {
		return err
	}
	possible := func(j batch.Job) error { return drill.ValidateWithoutRunbook(j.Scenario, j.Options) }
	more, err := complicationJobs(jobs[0], r.complications, possible, func(string, ...any) {})
	if err != nil {
		return option.Refuse(err, "complication")
	}

	inputs, err := drillRun(plan, r.entry, r.options.hosts.flags).runbookInputs(a.cache)
	if err != nil {
		return err
	}
	today := &harness.Batch{Plan: p.Digest}
	setInputs(today, inputs.PlanInputs)

	hasSecret := sync.OnceValue(inputs.sources.hasSecret)
	isPrivate := func(ctx context.Context) bool {
		return hasSecret() && whyPrivate(ctx, plan, inputs.sources.paths()) != ""
	}
	o := r.options.drill
	within := cmp.Or(o.Within, max(r.scenario.Within, drill.RunbookWithin))
	for _, planned := range batch.Planned(append(jobs, more...)) {
		planned.Batch = today
		p.Drills = append(p.Drills, planned)
		p.Inputs = append(p.Inputs, inputs.Inputs)
		p.IsPrivate = append(p.IsPrivate, isPrivate)
		p.Limits = append(p.Limits, status.Limits{RTO: r.options.rto, Within: within, Strict: o.Strict, AcceptedHazards: o.AcceptedHazards})
	}

	file := r.options.runbook.path
	for _, problem := range inputs.obstacles(cluster) {
		if obstacle := (status.Obstacle{Runbook: file, Problem: problem}); !slices.Contains(p.Obstacles, obstacle) {
			p.Obstacles = append(p.Obstacles, obstacle)
		}
	}
	if inputs.isOutdatedStarter && !slices.ContainsFunc(p.Outdated, func(s status.Starter) bool { return s.Runbook == file }) {
		p.Outdated = append(p.Outdated, status.Starter{Runbook: file, Disaster: r.scenario.Name})
	}
	return nil
}
