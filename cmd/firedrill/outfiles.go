package main

import (
	"errors"
	"io"
	"os"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/outfile"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// drillFiles are the output files of run, gameday and report merge.
type drillFiles = outfile.Set[[]render.Outcome]

func addDrillFiles(f *pflag.FlagSet, files *drillFiles) {
	files.Add(f, "report", "write the reports as -o json prints them into a `file`", func(w io.Writer, drills []render.Outcome) error {
		for _, report := range reportsOf(drills) {
			if err := render.JSON(w, report); err != nil {
				return err
			}
		}
		return nil
	})
	files.Add(f, "junit", "write a JUnit `file`", render.JUnit)
	files.Add(f, "html", "write an HTML page, one self-contained `file`", render.HTML)
	files.AddText(f, "markdown", "write a Markdown `file` for a pull request or a CI job's summary", render.Markdown)
}

// writeDrillFiles also annotates a job of GitHub Actions, on standard error, because that does not disturb --json.
func (a *app) writeDrillFiles(files drillFiles, outcomes []render.Outcome) error {
	err := files.Write(outcomes)
	if os.Getenv("GITHUB_ACTIONS") == "true" {
		err = errors.Join(err, render.GitHubAnnotations(a.console.Err, outcomes))
	}
	return err
}
