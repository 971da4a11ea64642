package main

import (
	"math"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

func (a *app) reportCommand() *cobra.Command {
	return usage.Group(&cobra.Command{Use: "report", Short: "compare stored reports, and put them together"}, a.mergeCommand(), a.recordCommand(), a.trendCommand(), a.interruptionsCommand(), a.versionsCommand())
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

// someResults accepts the arguments of a command that reads stored results.
var someResults = usage.Args(1, math.MaxInt, "needs a file or a directory of reports")
