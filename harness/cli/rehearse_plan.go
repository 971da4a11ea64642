package cli

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/inputs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// chooseBackups sets the location of the backups from the argument, or from the plan together with its other options.
func (a *app) chooseBackups(c *cobra.Command, o *rehearseOptions, args []string) error {
	o.options.Snapshot = cmp.Or(args...)
	if !a.usesPlan(c, o.plan, len(args) == 0) {
		a.compareWithBackups(c, o, a.nearbyPlan(o.plan))
		return hint.Add(usage.OneArg(c, args), "pass a snapshot, or add the location of your backups to %s, as `backups: DIR`", o.plan)
	}
	plan, err := a.readPlan(o.plan)
	if err != nil {
		return err
	}

	if len(args) == 0 {
		o.options.Snapshot = plan.Top.Value(planfile.Backups)
		if config.IsEmpty(o.options.Snapshot) {
			return hint.Add(fmt.Errorf("%s does not specify the location of your backups", plan.Path),
				"add `backups: DIR` or `backups: s3://BUCKET/PREFIX` at the top of the plan, or pass a snapshot")
		}
	}
	if err := a.applyRehearsalPlan(c, o, plan); err != nil {
		return err
	}

	a.compareWithBackups(c, o, plan)
	if o.planInputs == nil {
		o.planInputs = inputs.OfRehearsal(plan, c.Flags(), o.options.Snapshot)
	}
	return nil
}

// compareWithBackups sets the inputs of a rehearsal that counts for a plan's backups. Any other rehearsal withdraws no pass of theirs.
func (a *app) compareWithBackups(c *cobra.Command, o *rehearseOptions, plan planfile.Plan) {
	o.planInputs = o.inputsForBackupsOf(c, plan)
	if o.planInputs == nil {
		a.attempts.End()
	}
}

// inputsForBackupsOf returns nil unless the rehearsal is of a plan's backups, or of the newest file in their directory.
func (o *rehearseOptions) inputsForBackupsOf(c *cobra.Command, plan planfile.Plan) *inputs.Rehearsal {
	backups := plan.Top[planfile.Backups]
	location := plan.Top.Value(planfile.Backups)
	given := o.options.Snapshot
	if backups.Names(given) {
		return inputs.OfRehearsal(plan, c.Flags(), location)
	}
	if !backups.Names(filepath.Dir(given)) {
		return nil
	}
	newest, err := snapshot.Locate(c.Context(), filepath.Dir(given), o.options.Query())
	if err != nil {
		return nil
	}
	defer newest.Close()
	if newest.Object != filepath.Base(given) {
		return nil
	}

	used := inputs.OfRehearsal(plan, c.Flags(), location)
	if newest.Deltas > 0 || len(newest.OtherClusters) > 0 || newest.CopyOf != "" || len(newest.Unidentified) > 0 {
		// A rehearsal of the directory checks these other files too. With other inputs, this one counts only if it fails.
		used.Checksums[planfile.Backups] = inputs.ChecksumOf([]string{newest.Object})
	}
	return used
}

// applyRehearsalPlan sets the options of a rehearsal that no flag has set.
func (a *app) applyRehearsalPlan(c *cobra.Command, o *rehearseOptions, plan planfile.Plan) error {
	if err := a.applyPlan(c, plan.RehearsalSettings()); err != nil {
		return err
	}

	namesKubernetes := config.Given(c.Flags().Lookup("kubernetes-version")) || config.Given(c.Flags().Lookup("kubernetes-bin"))
	if o.options.Kubernetes && !namesKubernetes {
		ofDrills := plan.Top.Matching(func(key option.Option) bool { return option.EnabledBy(key.Name) == "kubernetes" })
		if err := a.applyPlan(c, ofDrills); err != nil {
			return err
		}
	}
	return o.imitateCluster(a.cache, plan.Top.Value("cluster"))
}

// imitateCluster takes the number of members and the etcd version from a plan's cluster. The rehearsal itself does not run in
// system containers.
func (o *rehearseOptions) imitateCluster(cache *memo.Cache, cluster string) error {
	if cluster == "" {
		return nil
	}
	if !config.Given(o.hosts.flags.Lookup("members")) {
		nodes, err := drill.ReadCluster(drill.Options{Cluster: cluster, Cache: cache})
		if err != nil {
			return err
		}
		o.options.Members = len(nodes.Members)
	}

	nodes := o.hosts
	nodes.Cluster = cluster
	nodes.cache = cache
	release, err := nodes.releaseToRun()
	o.hosts.etcdVersion = release
	return err
}
