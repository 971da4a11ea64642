package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// measuredOn are the runtimes that the catalogue has columns for.
var measuredOn = []string{"process", "container"}

func (a *app) catalogueCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "catalogue LOCATION…",
		Short: "print the scenarios as Markdown, with measurements",
		Long:  "Print the scenarios as Markdown, with their sources and required checks, and the outage, data loss and hazards from\nthe given reports.",
		Example: `  # Print the catalogue with measurements from all stored drills
  firedrill catalogue firedrill-runs

  # Update a Markdown file from the reports in a bucket
  firedrill catalogue s3://results/nightly --write scenarios.md`,
		Hidden: true, // `make catalogue` calls it
	}
	return a.tableCommand(c, a.checkCatalogueReport, func(drills []reports.Report) (table, error) {
		section := render.Catalogue(a.scenarios(), measuredOn, drills)
		return table{text: section, markdown: section}, nil
	})
}

// checkCatalogueReport returns an error if a report cannot be included in the catalogue. Skipping the report silently would distort the
// statistics.
func (a *app) checkCatalogueReport(report reports.Report) error {
	all := names(a.scenarios())
	switch {
	case !slices.Contains(all, report.Scenario):
		return words.Unknown("scenario", report.Scenario, all, "firedrill list shows all scenarios")
	case !slices.Contains(measuredOn, report.Runtime):
		return words.Unknown("runtime", report.Runtime, measuredOn, "the runtime of a report must be process or container")
	}
	return requireWholeProcedure(report)
}
