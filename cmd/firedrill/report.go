package main

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

// someResults accepts the arguments of a command that reads stored results.
var someResults = usage.Args(1, math.MaxInt, "needs a file or a directory of reports")

func (a *app) reportCommand() *cobra.Command {
	return usage.Group(&cobra.Command{Use: "report", Short: "compare stored reports, and put them together"}, a.mergeCommand(), a.recordCommand(), a.trendCommand(), a.interruptionsCommand(), a.versionsCommand())
}

func (a *app) mergeCommand() *cobra.Command {
	var out drillFiles
	c := &cobra.Command{
		Use:   "merge FILE|DIR…",
		Short: "put the results of several runners together",
		Long: "Put the results of several runners together, as if one had run all drills. FILE holds the output of `run --json`, or is\n" +
			"the report.json of a run directory; DIR is a run directory, or holds some; - is standard input. s3://BUCKET/PATH stands\n" +
			"for all JSON files there, as `run --report` writes them.\n\n" +
			"Reports say which drills their command asked for. A drill without a report, and a shard without any, is an error.\n\n" +
			"Exit codes: as of `run`. 3 also if a result is missing.",
		Args: someResults,
		RunE: func(c *cobra.Command, args []string) error {
			if err := out.Check(); err != nil {
				return err
			}
			files, err := results.Read(c.Context(), c.InOrStdin(), args, results.Report, results.Timeline)
			if err != nil {
				return err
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
		a.console.Complain(hint.Add(fmt.Errorf("%s: %s", why, strings.Join(missing[why], ", ")), "the log of that job says more"))
	}
	return err
}

func (a *app) recordCommand() *cobra.Command {
	record := render.Record{Procedures: map[string]string{}}
	c := &cobra.Command{
		Use:   "record FILE|DIR…",
		Short: "print one page for auditors on many exercises, as HTML",
		Long: "Print one HTML page for auditors on many exercises: rehearsals, drills, game days and measured policies. It says who\n" +
			"did what and when, which backup was fetched, how long it took, how much was lost, and what is open. What a report does\n" +
			"not say is shown as \"not recorded\". The page is made to be printed.\n\n" +
			"FILE is sweep.json or report.json, or holds the output of `run --json` or `rehearse --json`. DIR is a run directory, or\n" +
			"holds some. s3://BUCKET/PATH stands for all JSON files there.",
		Args: someResults,
		RunE: func(c *cobra.Command, args []string) error {
			files, err := results.Read(c.Context(), c.InOrStdin(), args, results.Sweep, results.Report)
			if err != nil {
				return err
			}
			if record.Exercises, err = results.Documents(files); err != nil {
				return err
			}
			for _, sc := range a.everyScenario() {
				record.Procedures[sc.Name] = sc.Source.String()
			}
			return render.RecordHTML(a.console.Out, record)
		},
	}
	c.Flags().StringVar(&record.Operator, "operator", "", "`name` of who ran the exercises whose reports do not say it")
	return c
}

func (a *app) trendCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "trend FILE FILE…",
		Short: "say whether restoring takes longer than before",
		Long: "Compare past reports, and say whether restoring takes longer in the last of them than in the first. FILE is\n" +
			"sweep.json or report.json, its directory, or the output of `run --json` or `rehearse --json`. Of an unfinished sweep\n" +
			"the runs so far are used.\n\n" +
			"Rehearsals are compared with rehearsals of about the same size (within a power of two), and drills with drills of such\n" +
			"a database. The result also says if the machine, etcd, its flags, the store, the verification or the traffic differ.\n\n" +
			"Times are compared by the Mann-Whitney U test. Runs that did not recover have no time; whether there are more of them\n" +
			"is decided by Fisher's exact test. If more runs failed, the result is never \"unchanged\" or \"faster\".\n\n" +
			"Exit codes: 0 unchanged or better, 1 slower, or fewer runs recover, 2 too few runs to say, 3 a file cannot be read.",
		Args: usage.Args(2, math.MaxInt, "needs two files or more"),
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
			switch {
			case t.Change.Worse():
				a.code = exitViolated
			case t.Change == trend.TooFew:
				a.code = exitInconclusive
			}
			switch {
			case a.console.JSON():
				return t.Encode(a.console.Out)
			case a.console.Format == console.Markdown:
				a.console.Print(render.TrendMarkdown(t))
			default:
				a.console.Print(a.console.Style.Trend(t))
			}
			return nil
		},
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return c
}

func (a *app) interruptionsCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "interruptions FILE|DIR…",
		Short: "say where a recovery must not be interrupted",
		Long: "Put the drills of `run --interrupt` together, and say for each step what an interruption there does when the recovery\n" +
			"is started again from the beginning:\n\n" +
			"  converges         every promise holds\n" +
			"  data still there  it has to be recovered in another way, and what the recovery started from is still there\n" +
			"  no data yet       it has to be installed in another way, and there was no cluster that could lose anything\n" +
			"  WRITES LOST       what it started from is still there, but the cluster serves without writes that it acknowledged\n" +
			"  LOST              what it started from is gone\n" +
			"  not seen          the drill could not tell",
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return a.tableCommand(c, func(reports.Report) error { return nil }, func(drills []reports.Report) (table, error) {
		all := reports.CountInterrupted(drills)
		if len(all) == 0 {
			return table{}, hint.Add(errors.New("no recovery was interrupted in these drills"), "firedrill run NAME --interrupt every-step does that")
		}
		return table{a.console.Style.Interruptions(all), render.InterruptionsMarkdown(all), all}, nil
	})
}

func (a *app) versionsCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "versions FILE|DIR…",
		Short: "say which scenarios held on which version of etcd",
		Long:  "Put drills on several versions of etcd together: a row for each scenario, a column for each version that a cluster\nbegan with.",
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return a.tableCommand(c, wholeProcedure, func(drills []reports.Report) (table, error) {
		all := reports.CountVersions(drills)
		return table{a.console.Style.Versions(all), render.VersionsMarkdown(all), all}, nil
	})
}
