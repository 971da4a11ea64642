package gamedayrun

import (
	"io"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// compare compares the team's drill with the documented one, if that has a report. It prints the result, and stores it with
// the team's evidence.
func (g *GameDay) compare(outcomes []render.Outcome, runbook string) error {
	if len(outcomes) < 2 || outcomes[1].Err != nil {
		return nil
	}
	c, err := reports.Compare(outcomes[0].Report, outcomes[1].Report)
	if err != nil {
		return err
	}
	c.Runbook = runbook
	outcomes[0].Comparison = &c
	if out := g.Runner.Console; !out.JSON() {
		out.Print("\n" + out.Style.Comparison(c))
	}
	return files.Replace(filepath.Join(outcomes[0].Report.Directory, "comparison.json"), 0o600, c.Encode)
}

// writeAfterAction writes the after-action report as HTML and Markdown, and returns the path of the HTML file.
func writeAfterAction(o render.Outcome) (string, error) {
	one := []render.Outcome{o}
	page := filepath.Join(o.Report.Directory, "after-action.html")
	if err := files.Replace(page, 0o600, func(w io.Writer) error { return render.HTML(w, one) }); err != nil {
		return "", err
	}
	return page, os.WriteFile(filepath.Join(o.Report.Directory, "after-action.md"), []byte(render.Markdown(one)), 0o600)
}

// earlyAfterAction writes a first version of the report before the comparison runs, so that the web pages can show it.
func earlyAfterAction(r reports.Report) string {
	path, err := writeAfterAction(render.Outcome{Scenario: r.Scenario, Runtime: r.Runtime, Seed: r.Seed, Report: r})
	if err != nil {
		return "" // the final write reports any error
	}
	return path
}
