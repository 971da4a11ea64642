package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// tableCommand is a command that sums up stored drills in tables with rows of T.
type tableCommand[T any] struct {
	name, short, long string
	input             string                     // a command that prints reports for it
	refuse            func(reports.Report) error // says why a report must not be counted
	count             func([]reports.Report) ([]T, error)
	text              func(render.Style, []T) string
	markdown          func([]T) string
}

func (t tableCommand[T]) of(a *app) *cobra.Command {
	var into string
	c := &cobra.Command{
		Use:   t.name + " FILE|DIR…",
		Short: t.short,
		Long: t.long + "\n\nFILE holds the output of `run --json`; DIR is a run directory, or holds some; - is standard input.\n\n" +
			"With --write, replace the text between the lines " + render.CatalogueBegin + " and\n" + render.CatalogueEnd + " of a file.",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return hint.Add(fmt.Errorf("%s needs a file of reports", c.CommandPath()), "%s --json >FILE makes one", t.input)
			}
			return nil
		},
		RunE: fromBuckets(func(c *cobra.Command, args []string) error {
			files, err := storedFiles(args, "report.json")
			if err != nil {
				return err
			}
			drills, err := readDrills(c.InOrStdin(), files, t.refuse)
			if err != nil {
				return err
			}
			all, err := t.count(drills)
			switch {
			case err != nil:
			case into != "":
				err = rewrite(into, t.markdown(all))
			case a.console.Format == console.Markdown:
				a.console.Print(t.markdown(all))
			default:
				err = a.console.Result(t.text(a.console.Style, all), all)
			}
			return err
		}),
	}
	a.console.AddFormatFlags(c, console.Markdown)
	c.Flags().StringVar(&into, "write", "", "replace the section between the markers of this `file`")
	return c
}

var interruptionsCommand = tableCommand[reports.Interrupted]{
	name: "interruptions", short: "say where a recovery must not be interrupted",
	long: "Put the drills of `run --interrupt` together, and say for each step what an interruption there does when the recovery\n" +
		"is started again from the beginning:\n\n" +
		"  converges         every promise holds\n" +
		"  data still there  it has to be recovered in another way, and what the recovery started from is still there\n" +
		"  no data yet       it has to be installed in another way, and there was no cluster that could lose anything\n" +
		"  WRITES LOST       what it started from is still there, but the cluster serves without writes that it acknowledged\n" +
		"  LOST              what it started from is gone\n" +
		"  not seen          the drill could not tell",
	input:  "firedrill run NAME --interrupt every-step",
	refuse: func(reports.Report) error { return nil },
	count: func(drills []reports.Report) ([]reports.Interrupted, error) {
		all := reports.CountInterrupted(drills)
		if len(all) == 0 {
			return nil, hint.Add(errors.New("no recovery was interrupted in these drills"), "firedrill run NAME --interrupt every-step does that")
		}
		return all, nil
	},
	text: render.Style.Interruptions, markdown: render.InterruptionsMarkdown,
}

var versionsCommand = tableCommand[reports.VersionTally]{
	name: "versions", short: "say which scenarios held on which version of etcd",
	long:   "Put drills on several versions of etcd together: a row for each scenario, a column for each version that a cluster\nbegan with.",
	input:  "firedrill run --all --etcd-bin DIR",
	refuse: wholeProcedure,
	count: func(drills []reports.Report) ([]reports.VersionTally, error) {
		return reports.CountVersions(drills), nil
	},
	text: render.Style.Versions, markdown: render.VersionsMarkdown,
}
