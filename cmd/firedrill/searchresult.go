package main

import (
	"errors"
	"io"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// concludeSearch prints the result of a search, sets the exit code, and writes the output files.
func (a *app) concludeSearch(files drillFiles, s reports.Search) error {
	if a.code = codeOf(s.Verdict); s.Broke() && s.Verdict != harness.Violated {
		a.code = exitBroke
	}
	shown := a.console.Result("\n"+a.console.Style.Search(s), console.Line(s))
	written := files.WriteBy(map[string]func(io.Writer) error{
		"--report": console.Line(s),
		"--junit":  func(w io.Writer) error { return render.SearchJUnit(w, s) },
		"--html":   func(w io.Writer) error { return render.SearchHTML(w, s) },
		"--markdown": func(w io.Writer) error {
			_, err := io.WriteString(w, render.SearchMarkdown(s))
			return err
		},
	})
	var violated []render.Outcome
	for _, v := range s.Violations {
		violated = append(violated, render.Outcome{Scenario: v.Report.Scenario, Report: v.Report})
	}
	return errors.Join(shown, written, a.annotate(violated))
}
