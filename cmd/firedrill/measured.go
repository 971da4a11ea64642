package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// measuredOn are the runtimes that the catalogue has columns for.
var measuredOn = []string{"process", "container"}

func (a *app) catalogueCommand() *cobra.Command {
	var into string
	c := &cobra.Command{
		Use:   "catalogue FILE…",
		Short: "print the scenarios as Markdown, with the figures of given reports",
		Long: "Print the scenarios as Markdown: their documents, their promises, and the outage, loss and hazards that were measured\n" +
			"in the given reports. FILE holds the output of `run --json`, or is the report.json of a run directory; - is standard\n" +
			"input.\n\n" +
			"With --write, replace the text between the lines " +
			render.CatalogueBegin +
			" and\n" +
			render.CatalogueEnd +
			" of a file.",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return hint.Add(fmt.Errorf("%s needs a file of reports", c.CommandPath()), "firedrill run --all --json >FILE makes one; - is standard input")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			drills, err := readDrills(c.InOrStdin(), args, a.measured)
			if err != nil {
				return err
			}
			section := render.Catalogue(a.scenarios(), measuredOn, drills)
			if into == "" {
				_, err = io.WriteString(a.console.Out, section)
				return err
			}
			return rewrite(into, section)
		},
	}
	c.Flags().StringVar(&into, "write", "", "replace the section between the markers of this `file`")
	return c
}

// readDrills reads the reports in files; - is standard input. An error of refuse is returned with the place of the report.
func readDrills(stdin io.Reader, files []string, refuse func(reports.Report) error) ([]reports.Report, error) {
	read := reading{refuse: refuse, places: map[string]string{}}
	for _, name := range files {
		if err := read.file(stdin, name); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return read.drills, nil
}

type reading struct {
	refuse func(reports.Report) error
	drills []reports.Report
	places map[string]string // where each drill was read, by its ID
}

func (r *reading) file(stdin io.Reader, name string) error {
	from := stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return errors.Unwrap(err) // the caller names the file
		}
		defer f.Close()
		from = f
	}
	before := len(r.drills)
	var refused error
	err := reports.DecodeAll(from, func(line int, report reports.Report) error {
		if refused = errors.Join(r.refuse(report), r.twice(report)); refused == nil {
			r.places[report.Drill] = fmt.Sprintf("on line %d of %s", line, name)
			r.drills = append(r.drills, report)
		}
		return refused
	})
	if err == nil && len(r.drills) == before {
		err = errors.New("it has no reports")
	}
	if err != nil && refused == nil {
		return hint.Add(err, "firedrill run --json prints reports, one a line")
	}
	return err
}

// twice returns an error if the drill was read before: it must not count twice.
func (r *reading) twice(report reports.Report) error {
	if place := r.places[report.Drill]; report.Drill != "" && place != "" {
		return hint.Add(fmt.Errorf("drill %s was read before, %s", report.Drill, place), "give each report once")
	}
	return nil
}

// measured returns why a report cannot be in the catalogue. To leave it out silently would give wrong figures.
func (a *app) measured(report reports.Report) error {
	all := names(a.scenarios())
	switch {
	case !slices.Contains(all, report.Scenario):
		return usage.Unknown("scenario", report.Scenario, all, "firedrill list shows them all")
	case !slices.Contains(measuredOn, report.Runtime):
		return usage.Unknown("runtime", report.Runtime, measuredOn, "a report's runtime is process or container")
	}
	return wholeProcedure(report)
}

// wholeProcedure returns an error if a step was skipped, or the recovery was interrupted.
func wholeProcedure(report reports.Report) error {
	switch {
	case len(report.Skipped) > 0:
		return hint.Add(fmt.Errorf("%s ran without the step %q", report.Scenario, report.Skipped[0]), "the catalogue has figures of whole procedures")
	case report.Interruption != nil:
		return hint.Add(fmt.Errorf("%s was interrupted at step %d", report.Scenario, report.Interruption.Step), "firedrill report interruptions is for such drills")
	}
	return nil
}

// rewrite replaces the section of a file.
func rewrite(path, section string) error {
	file := paper{flag: "--write", path: path}
	old, err := file.before()
	if err != nil {
		return err
	}
	text, err := render.Splice(string(old), section)
	if err != nil {
		return hint.Add(fmt.Errorf("--write: %s: %w", path, err), "the section stands between the lines %s and %s, once", render.CatalogueBegin, render.CatalogueEnd)
	}
	return file.replace(func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}
