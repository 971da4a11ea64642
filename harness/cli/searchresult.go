package cli

import (
	"errors"
	"io"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// showSearch prints the result of a search, and sets the exit code.
func (a *app) showSearch(s reports.Search) error {
	a.code = codeOf(s.Verdict)
	if s.Broke() && s.Verdict != harness.Violated {
		a.code = exitBroke
	}
	return a.console.Result("\n"+a.console.Style.Search(s), console.Line(s))
}

// concludeSearch shows the result of a search, and writes the output files.
func (a *app) concludeSearch(files drillFiles, s reports.Search) error {
	shown := a.showSearch(s)
	written := writeSearch(files, s)
	var violated []render.Outcome
	for _, v := range s.Violations {
		violated = append(violated, render.Outcome{Scenario: v.Report.Scenario, Report: v.Report})
	}
	return errors.Join(shown, written, a.annotate(violated))
}

func writeSearch(files drillFiles, s reports.Search) error {
	return files.WriteBy(map[string]func(io.Writer) error{
		"--report": console.Line(s),
		"--junit":  func(w io.Writer) error { return render.SearchJUnit(w, s) },
		"--html":   func(w io.Writer) error { return render.SearchHTML(w, s) },
		"--markdown": func(w io.Writer) error {
			_, err := io.WriteString(w, render.SearchMarkdown(s))
			return err
		},
	})
}
