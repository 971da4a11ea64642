package cli

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

// locationHelp describes the arguments of a command that reads stored results.
const locationHelp = "A LOCATION is a JSON file that firedrill wrote or printed, or - for standard input. It can also be a directory, which is\n" +
	"searched for results, or s3://BUCKET/PATH, which selects all JSON files under that path."

// someResults accepts the arguments of a command that reads stored results.
var someResults = usage.Args(1, math.MaxInt, "requires a report file or directory")

func (a *app) reportCommand() *cobra.Command {
	return usage.Group(&cobra.Command{
		Use:   "report",
		Short: "merge, compare and summarize stored results",
		Long:  "Merge, compare and summarize the stored results of drills, rehearsals and sweeps.",
		Example: `  # Show all stored drills in one table
  firedrill report merge firedrill-runs`,
	}, a.withProgress(a.mergeCommand()), a.recordCommand(), a.withProgress(a.trendCommand()), a.policiesCommand(),
		a.withProgress(a.interruptionsCommand()), a.withProgress(a.versionsCommand()))
}

// withProgress makes a command show that it is still reading results, unless it may be waiting for another command's output.
func (a *app) withProgress(c *cobra.Command) *cobra.Command {
	run := c.RunE
	c.RunE = func(c *cobra.Command, locations []string) error {
		if !slices.Contains(locations, "-") {
			defer a.console.Busy(func() string { return "reading the results" })()
		}
		return run(c, locations)
	}
	return c
}

func (a *app) mergeCommand() *cobra.Command {
	var out drillFiles
	c := &cobra.Command{
		Use:   "merge LOCATION…",
		Short: "combine the results of several shards",
		Long: "Combine the results of several shards, as if one machine had run all drills. Each report records which drills its\n" +
			"command planned, so a missing drill or a missing shard is an error. Files from `chaos --report` can be merged too.\n\n" +
			locationHelp + "\n\n" +
			"Exit codes are the same as for `firedrill run`. If a result is missing, the exit code is 3.",
		Example: `  # Combine two shards into one JUnit file
  firedrill report merge shard-1.json shard-2.json --junit junit.xml

  # Combine the results of a Kubernetes job
  firedrill report merge s3://results/weekly`,
		Args: someResults,
		RunE: func(c *cobra.Command, args []string) error {
			if err := out.Check(); err != nil {
				return err
			}
			if err := out.Clear(results.Sources(args, results.Report, results.Timeline)...); err != nil {
				return err
			}
			files, err := results.Read(c.Context(), c.InOrStdin(), args, results.Report, results.Timeline)
			if err != nil {
				return err
			}
			if batch.HasSearch(files) {
				merged, err := batch.MergeSearches(files)
				if err != nil {
					return err
				}
				return a.concludeSearch(out, merged)
			}
			outcomes, err := batch.Merge(files)
			if err != nil {
				return err
			}
			a.judge(outcomes)
			return errors.Join(a.showMerged(outcomes), a.writeDrillFiles(out, outcomes))
		},
	}
	a.console.AddFormatFlags(c)
	addDrillFiles(c.Flags(), &out)
	return c
}

// showMerged prints the results as run does, and then an error for the drills that have none.
func (a *app) showMerged(outcomes []render.Outcome) (err error) {
	switch {
	case a.console.JSON():
		err = writeReports(a.console.Out, outcomes)
	case len(outcomes) == 1:
		a.console.Print(a.console.Style.Summary(outcomes[0].Report))
	default:
		a.console.Print(a.console.Style.Table(outcomes))
	}
	missing := map[string][]string{} // scenarios, by the error's text
	for _, o := range outcomes {
		if o.Err != nil {
			missing[o.Err.Error()] = append(missing[o.Err.Error()], o.Scenario)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(missing)) {
		a.console.Complain(hint.Add(fmt.Errorf("%s: %s", why, strings.Join(missing[why], ", ")), "see the log of the job that should have run these drills; to show only one drill, run `firedrill check DIR`"))
	}
	return err
}

func (a *app) trendCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "trend LOCATION LOCATION…",
		Short: "show whether restoring takes longer than before",
		Long: "Compare stored results, and show whether restoring takes longer at the last LOCATION than at the first. For an\n" +
			"unfinished sweep, the completed runs are used.\n\n" +
			locationHelp + "\n\n" +
			"Rehearsals are compared with rehearsals, and drills with drills, if their databases have about the same size (within a\n" +
			"power of two). The result also shows differences in the machine, etcd, its flags, the store, verification and traffic.\n\n" +
			"Times are compared with the Mann-Whitney U test. The numbers of runs that did not recover are compared with\n" +
			"Fisher's exact test. If more runs failed, the result is never \"unchanged\" or \"faster\".\n\n" +
			"Exit codes: 0 unchanged or better, 1 slower, or fewer runs recover, 2 too few runs, 3 a result cannot be read.",
		Example: `  # Compare two sweeps
  firedrill report trend sweeps/march sweeps/april`,
		Args: usage.Args(2, math.MaxInt, "requires at least two files"),
		RunE: func(c *cobra.Command, args []string) error {
			sources := make([]trend.Source, len(args))
			for i, location := range args {
				files, err := results.Read(c.Context(), c.InOrStdin(), []string{location}, results.Sweep, results.Report)
				if err == nil {
					sources[i], err = results.Source(location, files)
				}
				if err != nil {
					return err
				}
			}
			t := trend.Compare(sources)
			for i, difference := range t.Differences { // a sweep stores its etcd flags unmasked
				t.Differences[i] = strings.Join(sweeprun.WithoutPasswords(strings.Split(difference, " ")), " ")
			}
			switch {
			case t.Change.Worse():
				a.code = exitViolated
			case t.Change == trend.TooFew:
				a.code = exitInconclusive
			}
			text := a.console.Style.Trend(t)
			if a.console.Format == console.Markdown {
				text = render.TrendMarkdown(t)
			}
			return a.console.Result(text, t.Encode)
		},
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return c
}

func (a *app) interruptionsCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "interruptions LOCATION…",
		Short: "show where a recovery must not be interrupted",
		Long: "Summarize the drills of `run --interrupt`. For each step, show the outcome if the recovery is interrupted there and then\n" +
			"run again from the start. In Markdown, several procedures get one row each. The outcomes are:\n\n" +
			"  recovers     all required checks pass\n" +
			"  data intact  another recovery is needed, and the original data still exists\n" +
			"  no data yet  another installation is needed, and there was no cluster that could lose data\n" +
			"  WRITES LOST  the original data still exists, but the running cluster is missing acknowledged writes\n" +
			"  LOST         the original data is gone\n" +
			"  unknown      the drill could not determine the outcome",
		Example: `  # Interrupt every step, and summarize the drills
  firedrill run etcd-snapshot-restore --interrupt every-step --out interrupted
  firedrill report interruptions interrupted`,
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return a.tableCommand(c, func(reports.Report) error { return nil }, func(drills []reports.Report) (table, error) {
		all := reports.CountInterrupted(drills)
		if len(all) == 0 {
			return table{}, hint.Add(errors.New("no recovery was interrupted in these drills"), "run firedrill run NAME --interrupt every-step first")
		}
		return table{a.console.Style.Interruptions(all), render.InterruptionsMarkdown(all), all}, nil
	})
}

func (a *app) versionsCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "versions LOCATION…",
		Short: "show which scenarios passed on which version of etcd",
		Long: "Summarize drills on several versions of etcd. Each scenario has a row, and each version that a cluster started with has\n" +
			"a column. Markdown shows only the totals and the exceptions.",
		Example: `  # Run every scenario on another etcd, and compare it with the stored drills
  firedrill run --all --etcd-bin bin/etcd-3.6.17
  firedrill report versions firedrill-runs`,
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return a.tableCommand(c, requireWholeProcedure, func(drills []reports.Report) (table, error) {
		all := reports.CountVersions(drills)
		return table{a.console.Style.Versions(all), render.VersionsMarkdown(all), all}, nil
	})
}
