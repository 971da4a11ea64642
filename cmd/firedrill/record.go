package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	sweeps "github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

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
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return hint.Add(fmt.Errorf("%s needs a file or a directory of reports", c.CommandPath()), "firedrill report record firedrill-runs >record.html")
			}
			return nil
		},
		RunE: fromBuckets(func(_ *cobra.Command, args []string) error {
			files, err := storedFiles(args, sweeps.ResultFile, "report.json")
			if err != nil {
				return err
			}
			seen := map[string]bool{}
			for _, name := range files {
				text, err := reportIn(name)
				if err == nil {
					err = document.Read(text, func(d document.Document) error {
						if id := d.ID(); !seen[id] {
							seen[id] = true
							record.Exercises = append(record.Exercises, d)
						}
						return nil
					})
				}
				if err != nil {
					return hint.Add(fmt.Errorf("%s: %w", name, err), "give sweep.json, report.json, or what run --json or rehearse --json printed")
				}
			}
			if len(record.Exercises) == 0 {
				return errors.New("there is no report in these files")
			}
			for _, sc := range a.everyScenario() {
				record.Procedures[sc.Name] = sc.Source.String()
			}
			return render.RecordHTML(a.console.Out, record)
		}),
	}
	c.Flags().StringVar(&record.Operator, "operator", "", "`name` of who ran the exercises whose reports do not say it")
	return c
}
