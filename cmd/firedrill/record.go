package main

import (
	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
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
