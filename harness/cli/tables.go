package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/outfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// table is a summary of stored drills, in each output format.
type table struct {
	text, markdown string
	value          any // for JSON
}

// tableCommand makes c a command that reads stored drills and summarizes them with sum. accept returns an error for a report
// that must not be included.
func (a *app) tableCommand(c *cobra.Command, accept func(reports.Report) error, sum func([]reports.Report) (table, error)) *cobra.Command {
	page := outfile.File{Name: "--write"}
	c.Flags().StringVar(&page.Path, "write", "", "write the Markdown between the markers in this `file`, instead of printing it")
	c.Long += "\n\n" + locationHelp + "\n\n--write replaces the text between the lines " + render.CatalogueBegin + " and " + render.CatalogueEnd + "."
	c.Args = someResults
	c.RunE = func(c *cobra.Command, args []string) error {
		files, err := results.Read(c.Context(), c.InOrStdin(), args, results.Report)
		if err != nil {
			return err
		}
		drills, err := results.Drills(files, accept)
		if err != nil {
			return err
		}
		t, err := sum(drills)
		switch {
		case err != nil:
			return err
		case page.Path != "":
			return replaceSection(page, t.markdown)
		case a.console.Format == console.Markdown:
			t.text = t.markdown
		}
		return a.console.Result(t.text, console.Line(t.value))
	}
	return c
}

// replaceSection replaces the text between the marker lines of a Markdown file.
func replaceSection(page outfile.File, section string) error {
	return page.Edit(func(old string) (string, error) {
		text, err := render.Splice(old, section)
		if err != nil {
			return "", hint.Add(fmt.Errorf("%s: %w", page.Path, err), "the file must contain the marker lines %s and "+
				"%s exactly once", render.CatalogueBegin, render.CatalogueEnd)
		}
		return text, nil
	})
}

// requireWholeProcedure returns an error if a step was skipped, or the recovery was interrupted or had a complication.
func requireWholeProcedure(report reports.Report) error {
	switch {
	case len(report.Skipped) > 0:
		return hint.Add(fmt.Errorf("%s ran without the step %q", report.Scenario, report.Skipped[0]),
			"the catalogue accepts only drills that ran the complete procedure")
	case report.Interruption != nil:
		return hint.Add(fmt.Errorf("%s was interrupted at step %d", report.Scenario, report.Interruption.Step),
			"use firedrill report interruptions for interrupted drills")
	case report.Complication != nil:
		return hint.Add(fmt.Errorf("%s had the complication %s", report.Scenario, report.Complication.Name),
			"use firedrill report merge for drills with complications")
	}
	return nil
}
