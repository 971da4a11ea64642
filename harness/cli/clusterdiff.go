package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

type diffOptions struct {
	diff     drill.DiffOptions
	planFile string
	out      string

	plan         planfile.Plan // zero unless it uses the directory
	hasOtherPlan bool          // there is a plan, but for another cluster
}

func (a *app) diffClusterCommand() *cobra.Command {
	var o diffOptions
	c := &cobra.Command{
		Use:   "diff [[USER@]HOST...]",
		Short: "compare a cluster directory with your running nodes, over ssh",
		Long: "Read the nodes again, and show what differs from the cluster directory: members, etcd's version, files, programs, mount\n" +
			"points, the backup job, and a database that has outgrown the tested size. Like the import, this is read-only on the\n" +
			"nodes, and replaces secrets. Name a host only if it is new, or if ssh must reach it in another way than at the import.\n\n" +
			"--update copies the nodes' changes into the directory, keeps your own edits, and names the runbooks to update.\n" +
			"It also edits a generated plan whose victim is no longer a member.\n\n" +
			"Exit codes: 0 no difference remains, 1 a difference remains, 2 a node could not be read, 3 internal or usage error.",
		Example: `  # Compare the plan's cluster with its nodes, and then refresh the copy
  firedrill cluster diff
  firedrill cluster diff --update

  # Add a new member to a directory
  firedrill cluster diff --cluster ./our-cluster --update admin@db-4`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, hosts []string) error {
			o.diff.Hosts = hostList(strings.Join(hosts, ","))
			if err := a.chooseDiffCluster(c, &o); err != nil {
				return err
			}
			return a.diffCluster(c.Context(), o)
		},
	}

	f := c.Flags()
	f.StringVar(&o.diff.Dir, "cluster", "", "compare this `directory` (default: the plan's cluster, or else "+defaultImportDir+")")
	f.BoolVar(&o.diff.Update, "update", false, "copy the nodes' changes into the directory")
	f.StringVar((*string)(&o.diff.Prefer), "prefer", "", "with --update, resolve all conflicts in favor of this `side`: nodes or directory")
	f.VisitAll(config.MarkTypedOnly)
	usage.Complete(c, "prefer", "nodes", "directory")

	addPlanFlag(c, &o.planFile, "take the cluster, the runbooks and the tested size from this `file` (default: "+planfile.Name+", if it exists)")
	f.StringArrayVar(&o.diff.SSHArgs, "ssh-arg", nil, sshArgUsage)
	f.StringVar(&o.out, "out", defaultRunsDir, "store the result in this `directory`")
	f.BoolVar(&o.diff.DryRun, "dry-run", false, "print the commands without connecting to any node")
	f.BoolVarP(&o.diff.Verbose, "verbose", "v", false, "print each command before it runs")
	a.console.AddFormatFlags(c)
	return c
}

// chooseDiffCluster sets the directory, and the plan if that uses the directory.
func (a *app) chooseDiffCluster(c *cobra.Command, o *diffOptions) (err error) {
	for _, host := range o.diff.Hosts {
		if exists(filepath.Join(host, "cluster.yaml")) {
			return hint.Add(fmt.Errorf("%s is a directory, not a host", host), "use --cluster %s", words.Quote(clusterPath(host)))
		}
	}
	var plan planfile.Plan
	if a.usesPlan(c, o.planFile, true) {
		if plan, err = a.readPlan(o.planFile); err != nil {
			return err
		}
	}

	planned := plan.Top.Value("cluster")
	dir := cmp.Or(o.diff.Dir, planned, defaultImportDir)
	const advice = "pass --cluster DIR, with a directory from `firedrill cluster import` or `firedrill init --from`"
	switch {
	case slices.Contains(builtInClusters, dir):
		return hint.Add(fmt.Errorf("the cluster %s is built in, so it has no nodes to compare", dir), advice)
	case !isDirectory(dir):
		return hint.Add(fmt.Errorf("there is no cluster directory %s", dir), advice)
	case !isSameDirectory(dir, planned):
		o.diff.Dir = clusterPath(dir)
		o.hasOtherPlan = planned != ""
		return nil
	}

	o.diff.Dir = clusterPath(planned)
	o.plan = plan
	o.diff.RPO = rpoOf(plan)
	o.diff.BackupSettings = backupSettingsOf(plan)
	o.diff.PlannedBytes, err = largestPlannedSize(plan)
	return err
}

// backupSettingsOf returns the path of the starter job's settings, which are next to a runbook. The file need not exist.
func backupSettingsOf(plan planfile.Plan) string {
	for _, runbook := range runbookFilesOf(plan) {
		if name := filepath.Join(filepath.Dir(runbook), filepath.Base(planfile.BackupSettings)); exists(name) {
			return name
		}
	}
	return filepath.Join(filepath.Dir(plan.Path), planfile.BackupSettings)
}

func isSameDirectory(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

// largestPlannedSize returns the largest of the plan's policy.sizes, or 0.
func largestPlannedSize(plan planfile.Plan) (largest int64, err error) {
	sizes := plan.Policy["sizes"]
	for text := range strings.SplitSeq(strings.Join(sizes.Values, ","), ",") {
		if config.IsEmpty(text) {
			continue
		}
		size, err := policy.ParseSize(strings.TrimSpace(text))
		if err != nil {
			return 0, fmt.Errorf("%s: %w", sizes.Place, err)
		}
		largest = max(largest, int64(size))
	}
	return largest, nil
}

func (a *app) diffCluster(ctx context.Context, o diffOptions) error {
	before, _ := starter.Load(drill.Options{Cluster: o.diff.Dir}) // an update may repair the directory
	o.diff.Progress = func(line string) { a.console.Say("%s", line) }
	dir := cmp.Or(o.out, defaultRunsDir)
	subject := locationOf(o.plan, "cluster").Subject
	endAttempt := func() {}
	if subject != "" {
		o.diff.Begin = func() (err error) {
			endAttempt, err = results.Goal{Row: results.ClusterDiffRow, Subject: subject}.Begin(dir, a.today())
			return err
		}
	}
	diff, err := drill.DiffCluster(ctx, o.diff)
	switch {
	case err != nil && ctx.Err() != nil:
		diff.Unread = append(diff.Unread, drill.DiffFinding{Text: "the comparison was interrupted"})
	case err != nil && len(diff.Differences)+len(diff.Unread) == 0:
		return err
	case o.diff.DryRun:
		a.console.Progress(harness.Printable(diff.Commands))
		return err
	}

	after, unusable := starter.Load(drill.Options{Cluster: o.diff.Dir})
	var runbooks runbookReview
	if unusable == nil {
		runbooks = reviewRunbooks(o, before, after, len(diff.Updated) > 0)
		a.reviewVictims(o, &diff)
	} else if len(diff.Updated) > 0 {
		unusable = hint.Add(fmt.Errorf("%s was updated, but a drill cannot use it yet: %w", o.diff.Dir, unusable),
			"fix the files, and run `firedrill cluster diff` again to see which runbooks to update")
		err = errors.Join(err, unusable)
	}

	if len(diff.Updated) > 0 {
		a.warnOfIgnored(ctx, filesOfCluster(o.diff.Dir, nil)...)
	}

	result := diffResult(o.diff.Dir, diff)
	result.Subject = subject
	result.WasUpdate = o.diff.Update
	result.Checksum = a.storedClusterChecksum(ctx, o.plan, o.diff.Dir)
	result.Regenerate = runbooks.outdated
	switch result.Verdict {
	case results.DiffChanged:
		a.code = exitViolated
	case results.DiffIncomplete:
		a.code = exitInconclusive
	}
	isAbandoned := ctx.Err() != nil && result.Verdict == results.DiffIncomplete
	if !o.hasOtherPlan && !isAbandoned { // the last complete result for the plan's cluster must stay
		if err := storeDiff(dir, result); err != nil {
			a.console.WarnOnce("this result could not be stored: " + err.Error())
		} else {
			endAttempt()
		}
	}
	text := diffSections(diff) + runbooks.text + diffSummary(o.diff.Dir, diff)
	return errors.Join(err, a.console.Result(harness.Printable(text), console.Line(result)))
}

func storeDiff(dir string, result results.Diff) error {
	if err := drill.MakeRunsDir(dir); err != nil {
		return err
	}
	return results.SaveDiff(dir, result)
}

// diffResult returns the form of a comparison that is stored, and printed as JSON.
func diffResult(dir string, diff drill.ClusterDiff) results.Diff {
	stored := func(findings []drill.DiffFinding) (all []results.DiffFinding) {
		for _, f := range findings {
			all = append(all, results.DiffFinding{Host: f.Host, Text: f.Text})
		}
		return all
	}
	return results.Diff{
		Time: time.Now().UTC(), Cluster: filepath.Clean(dir), Verdict: diffVerdict(diff),
		Differences: stored(diff.Differences), Unread: stored(diff.Unread), Updated: stored(diff.Updated),
		Edits: stored(diff.Edits), Notes: stored(diff.Notes), NoJobRuns: diff.NoJobRuns, StarterJobWorks: diff.StarterJobWorks,
	}
}

func diffVerdict(diff drill.ClusterDiff) results.DiffVerdict {
	switch {
	case len(diff.Differences) > 0:
		return results.DiffChanged
	case len(diff.Unread) > 0:
		return results.DiffIncomplete
	}
	return results.DiffUnchanged
}
