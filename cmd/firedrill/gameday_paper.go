package main

import (
	"io"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/outfile"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// The after-action report is in the run directory.
const (
	afterActionPage     = "after-action.html"
	afterActionMarkdown = "after-action.md"
)

// afterAction writes the after-action report of a game day, and returns the path of the page.
func afterAction(o render.Outcome) (string, error) {
	const what = "keep the after-action report"
	one := []render.Outcome{o}
	page := outfile.File{Name: what, Path: filepath.Join(o.Report.Directory, afterActionPage)}
	if err := page.Write(func(w io.Writer) error { return render.HTML(w, one) }); err != nil {
		return "", err
	}
	text := outfile.File{Name: what, Path: filepath.Join(o.Report.Directory, afterActionMarkdown)}
	return page.Path, text.WriteString(render.Markdown(one))
}
