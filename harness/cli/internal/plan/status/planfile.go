package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// LocationOf returns a top-level key as results store it: without credentials.
func LocationOf(plan planfile.Plan, key string) Location {
	path := plan.Top.Value(key)
	return Location{Path: snapshot.Redacted(path), Subject: snapshot.Redacted(plan.Relative(plan.Top[key], path))}
}

// SetObjectives takes the limits, and the disaster that policy measures, from a plan.
func (p *Plan) SetObjectives(plan planfile.Plan) error {
	ofSweep := plan.Top
	if d, err := plan.MeasuredDisaster(plan.Policy.Value("disaster")); err == nil {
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
	p.MaxResultAge = DefaultMaxResultAge
	return cmp.Or(
		parse(ofSweep, "rto", &p.RTO),
		parse(plan.Top, "rpo", &p.RPO),
		parse(plan.Policy, "interval", &p.Interval),
		parse(plan.Top, planfile.MaxResultAge, &p.MaxResultAge),
		parse(plan.Rehearse, planfile.MaxResultAge, &p.MaxRehearsalAge),
	)
}

// SetCluster takes what the status needs to know about the plan's cluster.
func (p *Plan) SetCluster(cluster *layout.Cluster) {
	p.HasJob = cluster.Job != nil
	p.HasStarterJob = cluster.HasStarterJob()
	for _, m := range cluster.Members {
		p.MemberHosts = append(p.MemberHosts, m.Hostname)
	}
	for _, app := range cluster.Applications {
		p.Applications = append(p.Applications, app.Name)
	}
	if slices.Contains(layout.Builtins, cluster.Name) {
		return
	}
	p.IsImported = clusterimport.IsImported(cluster)
	for _, m := range cluster.Members {
		p.MemberNames = append(p.MemberNames, m.Name)
	}
}
