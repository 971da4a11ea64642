package cli

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// The defaults of a plan's sweep, which give an answer within minutes.
const (
	planSize policy.Size = 32 << 20
	planRuns             = policy.MinRuns + 1 // one spare run, in case a run is discarded because the machine was overloaded
)

// readPolicy returns the valid policy of the files and the flags, and the user's snapshot if drills need one. Values that nobody
// has set come from the resumed sweep, or else from the cluster and the snapshot.
func (a *app) readPolicy(ctx context.Context, o *policyOptions, stored *policy.Result) (p policy.Plan, own *sweeprun.Snapshot, err error) {
	if p, err = o.plan.read(o.defaults(stored), stored, o.hosts.flags); err != nil {
		return p, nil, err
	}
	o.hosts.Cluster = p.Sweep.Runbook.Cluster
	o.drill.Kubernetes = p.Sweep.Runbook.Kubernetes
	o.complete(o.hosts.flags, a.cache)
	if err := a.checkPolicyRules(&o.hosts, p); err != nil {
		return p, nil, err
	}

	if own, err = readOwnData(ctx, &p.Sweep, stored); err != nil {
		return p, nil, fmt.Errorf("--preload-from: %w", err)
	}
	if stored == nil {
		if err := a.completePolicy(ctx, o, &p); err != nil {
			return p, nil, err
		}
	}
	if err := p.Validate(); err != nil {
		return p, nil, o.plan.explain(err)
	}
	err = a.nameVictims(o, &p.Sweep)
	return p, own, err
}

// nameVictims replaces `victim: each` with the hosts of the first choice of victims, which is the only choice that a sweep
// measures. It keeps "each" if there are several cluster sizes, because the first choice depends on the size.
func (a *app) nameVictims(o *policyOptions, s *policy.Sweep) error {
	if !slices.Equal(s.Runbook.Victim, policy.Words{option.EachVictim}) || len(s.Members) != 1 {
		return nil
	}
	sc, err := a.named(cmp.Or(s.Runbook.Disaster, "data-lost"))
	if err != nil {
		return err
	}
	each := drillFlags{drill: o.drill, victims: s.Runbook.Victim}
	each.drill.Members = s.Members[0]
	aims, err := each.aims(sc)
	if err != nil {
		return err
	}
	s.Runbook.Victim = aims[0].drill.Victims
	return nil
}

// defaults returns the base policy to which files and flags are applied. For a new sweep, the values that completePolicy
// chooses are unset.
func (o *policyOptions) defaults(stored *policy.Result) policy.Plan {
	p := policy.Defaults()
	if stored != nil {
		p.Policy.Interval = stored.Policy.Interval
		p.Sweep.Sizes = stored.Sweep.Sizes
		p.Sweep.Members = stored.Sweep.Members
		p.Sweep.TimeScale = stored.Sweep.TimeScale
		return p
	}

	p.Sweep.Members = nil
	p.Sweep.TimeScale = math.NaN() // NaN means unset, so that an explicit 0 can be rejected
	if o.plan.teamPlan != "" {
		p.Policy.Name = nameOfFile(o.plan.teamPlan)
		p.Sweep.Runs = planRuns
	}
	return p
}

// readOwnData sets the file and the size of a sweep that starts from the user's snapshot. A finished sweep does not need the file.
func readOwnData(ctx context.Context, s *policy.Sweep, stored *policy.Result) (*sweeprun.Snapshot, error) {
	if s.PreloadFrom == "" {
		return nil, nil
	}
	if stored != nil && stored.Finished && stored.Sweep.PreloadFrom == s.PreloadFrom {
		s.Sizes = stored.Sweep.Sizes
		return nil, nil
	}

	own, err := sweeprun.ReadSnapshot(ctx, s.PreloadFrom)
	if err != nil {
		return nil, err
	}
	s.PreloadFrom = own.Path
	s.Sizes = []policy.Size{policy.Size(own.Data.Bytes)}
	return own, nil
}

// completePolicy chooses the number of members, the size, the interval and the time scale, unless the user has set them.
func (a *app) completePolicy(ctx context.Context, o *policyOptions, p *policy.Plan) error {
	cluster, err := drill.ReadCluster(drill.Options{Cluster: o.hosts.Cluster, EtcdArgs: o.hosts.etcdArgs, Cache: a.cache})
	if err != nil {
		return err
	}
	if cluster == nil {
		cluster = new(layout.Cluster) // it has no members, size or job
	}
	if p.Sweep.Members == nil {
		p.Sweep.Members = []int{cmp.Or(len(cluster.Members), policy.Defaults().Sweep.Members[0])}
	}
	if p.Sweep.Sizes == nil {
		p.Sweep.Sizes = a.defaultSizes(ctx, o, cluster)
	}

	scalesItself := p.Policy.Interval == 0 || o.plan.teamPlan != ""
	if err := a.applySchedule(ctx, o, cluster, p); err != nil {
		return err
	}
	if math.IsNaN(p.Sweep.TimeScale) {
		p.Sweep.TimeScale = 1
		if scalesItself {
			p.Sweep.TimeScale = p.SuitableTimeScale(len(cluster.Applications) > 0)
		}
	}
	return nil
}

// defaultSizes returns the size of the cluster's database in production: the larger of the last rehearsal and the import. If that
// is unknown, only a plan has a default.
func (a *app) defaultSizes(ctx context.Context, o *policyOptions, cluster *layout.Cluster) []policy.Size {
	if size := a.rehearsedSize(ctx, o.plan.teamPlan); size > policy.Size(cluster.DatabaseBytes) {
		a.sayProgress("your database has %s, according to the last rehearsal; --sizes measures other sizes", size)
		return []policy.Size{size}
	}
	if size := policy.Size(cluster.DatabaseBytes); size > 0 {
		a.sayProgress("your database has %s, according to database-size in cluster.yaml; --sizes measures other sizes", size)
		return []policy.Size{size}
	}
	if o.plan.teamPlan != "" {
		return []policy.Size{planSize}
	}
	return nil
}

// rehearsedSize returns the size of the rehearsed backup that counts for the status of a plan, or 0.
func (a *app) rehearsedSize(ctx context.Context, planFile string) policy.Size {
	if planFile == "" || !exists(defaultRunsDir) {
		return 0
	}
	stored := &results.Collection{Locations: []string{defaultRunsDir}, MayBeEmpty: true, SkipsDamaged: true, Judge: a.rejudge, Warn: func(string) {}}
	defer stored.Close()
	if err := stored.Open(ctx); err != nil { // status reports it
		return 0
	}
	if !slices.ContainsFunc(stored.Runs, func(run *results.Run) bool { return run.Rehearsal != nil }) {
		return 0
	}
	plan, err := a.statusPlan(planFile)
	if err != nil { // status reports it
		return 0
	}
	size, _ := plan.RehearsedSize(ctx, stored, a.today()) // 0 after an error, which status reports
	return size
}

// applySchedule defaults the interval to the schedule of the cluster's backup job. If the user's interval differs from the
// schedule, it only warns, because the drills can still measure the restore. The sweep's result evaluates the difference.
func (a *app) applySchedule(ctx context.Context, o *policyOptions, cluster *layout.Cluster, plan *policy.Plan) error {
	if plan.Sweep.Runbook.File == "" {
		return nil
	}
	p := &plan.Policy

	var newRuntime func() (harness.Runtime, error)
	if p.Interval == 0 && !o.dryRun {
		newRuntime = func() (harness.Runtime, error) {
			if err := o.hosts.validate(); err != nil {
				return nil, err
			}
			return a.newRuntime(ctx, &o.hosts)
		}
	}
	schedule, err := drill.BackupSchedule(ctx, cluster, o.hosts.Images(), newRuntime)
	if err != nil {
		return err
	}
	if schedule == nil {
		return o.requireInterval(cluster, *p)
	}

	scheduled := policy.Duration(schedule.RarestInterval)
	job := harness.Printable(fmt.Sprintf("the backup job %s runs every %s (%s)", cluster.Job.Name(), scheduled.Words(), strings.Join(schedule.Lines, "; ")))
	switch {
	case p.Interval == 0:
		p.Interval = scheduled
		a.sayProgress("%s", job)
	case !p.AgreesWith(*schedule):
		a.console.Say("warning: the interval is %s, but %s; the RPO is checked against the job's schedule\nhint: omit the interval", p.Interval.Words(), job)
	}
	return nil
}

// requireInterval returns an error if a cluster has no known schedule, and the policy has no interval either.
func (o *policyOptions) requireInterval(cluster *layout.Cluster, p policy.Policy) error {
	if p.Interval != 0 || o.hosts.Cluster == "" {
		return nil
	}
	advice := "pass the time between two backups, such as --interval 24h"
	if o.plan.teamPlan != "" {
		advice = "add the time between two backups to " + o.plan.teamPlan + ", such as `policy: {interval: 24h}`"
	}

	const unknown = "the interval of your backups is unknown"
	switch {
	case cluster.Job == nil:
		return hint.Add(fmt.Errorf("%s, because the cluster %s has no backup job", unknown, o.hosts.Cluster), "%s, or add a backup-job to cluster.yaml", advice)
	case o.dryRun && cluster.Job.Timer != "":
		advice += "; a dry run can read a systemd timer only after a drill has built the host image"
	}
	return hint.Add(fmt.Errorf("%s, because no schedule was found for the backup job %s", unknown, cluster.Job.Name()), "%s", advice)
}
