package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/status"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// statusPlan returns what the plan in a file requires today. Variables and the configuration file have no part in it, so that
// all machines agree.
func (a *app) statusPlan(file string) (*status.Plan, error) {
	plan, err := a.readPlan(file)
	if err != nil {
		return nil, err
	}

	p := &status.Plan{Path: file, Cluster: plan.Top.Value("cluster"), WithoutRunbook: names(a.disasters)}
	p.Backups = snapshot.Redacted(plan.Top.Value(planfile.Backups)) // as a rehearsal stores it
	p.HasNodes = !slices.Contains(builtInClusters, p.Cluster) && !planfile.IsSampleBackup(p.Backups)
	if err := setLimits(p, plan); err != nil {
		return nil, err
	}
	if err := a.forParsing().setRehearsalLimits(p, plan); err != nil {
		return nil, err
	}

	var cluster drill.Options
	withoutFlags := a.forParsing().testCommand()
	for _, d := range plan.Disasters {
		r, err := a.requestOf(withoutFlags, d)
		if err != nil {
			return nil, err
		}
		if err := a.addPlannedDrills(p, plan, r); err != nil {
			return nil, withPlanLocation(&d, err)
		}
		cluster = r.options.drill // all disasters have the same cluster
		p.WithoutRunbook = except(p.WithoutRunbook, []string{d.Name})
	}
	p.Size, err = plannedSize(plan, cluster)
	return p, err
}

// plannedSize returns the largest database that `firedrill policy` would measure, or 0 if it is not stated.
func plannedSize(plan planfile.Plan, cluster drill.Options) (policy.Size, error) {
	size, err := largestPlannedSize(plan)
	if size == 0 && err == nil {
		facts, _ := drill.ReadCluster(cluster) // test reports an unusable cluster
		size = facts.DatabaseBytes
	}
	return policy.Size(size), err
}

func setLimits(p *status.Plan, plan planfile.Plan) error {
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
		return nil
	}
	ofRehearsal := rehearsalSettings(plan)
	return cmp.Or(
		parse(ofSweep, "rto", &p.RTO),
		parse(plan.Top, "rpo", &p.RPO),
		parse(plan.Policy, "interval", &p.Interval),
		parse(ofRehearsal, "max-age", &p.MaxAge),
		parse(ofRehearsal, "max-restore-time", &p.MaxRestoreTime),
	)
}

// setRehearsalLimits sets the limits that `firedrill rehearse` would store without any flag.
func (a *app) setRehearsalLimits(p *status.Plan, plan planfile.Plan) error {
	var o rehearseOptions
	if err := a.applyPlan(a.rehearseCommand(&o), plan.Rehearse); err != nil {
		return err
	}
	o.options.MaxAge = p.MaxAge
	o.options.RTO = p.MaxRestoreTime
	p.RehearsalLimits = *o.options.Limits()
	return nil
}

// addPlannedDrills adds the drills that test would run for a disaster. Unlike expand, it neither parses the runbook nor asks what
// this machine supports.
func (a *app) addPlannedDrills(p *status.Plan, plan planfile.Plan, r request) error {
	jobs, err := a.victimJobs(r.options, r.scenario)
	if err != nil {
		return err
	}
	possible := func(j batch.Job) error { return drill.ValidateWithoutRunbook(j.Scenario, j.Options) }
	more, err := complicationJobs(jobs[0], r.complications, possible, func(string, ...any) {})
	if err != nil {
		return option.Refuse(err, "complication")
	}

	today := &harness.Batch{RPO: p.RPO.Milliseconds()}
	isOutdated, err := addChecksums(today, plan, r)
	if err != nil {
		return err
	}
	p.ClusterChecksum = today.Checksums[status.ClusterKey]
	for _, planned := range batch.Planned(append(jobs, more...)) {
		planned.Batch = today
		p.Drills = append(p.Drills, planned)
	}

	file := r.options.runbook.path
	if isOutdated && !slices.ContainsFunc(p.Outdated, func(s status.Starter) bool { return s.Runbook == file }) {
		p.Outdated = append(p.Outdated, status.Starter{Runbook: file, Disaster: r.scenario.Name})
	}
	return nil
}
