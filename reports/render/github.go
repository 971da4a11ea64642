package render

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// githubShows is how many annotations of a kind GitHub shows for a step.
const githubShows = 10

// The escapes of a workflow command are those of escapeData and escapeProperty in actions/toolkit,
// packages/core/src/command.ts.
var (
	githubData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	githubProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// annotation is an error in a job of GitHub Actions.
type annotation struct {
	title, text string
	file        string
	line        int
}

func (a annotation) String() string {
	place := ""
	if a.file != "" && a.line > 0 {
		place = fmt.Sprintf("file=%s,line=%d,", githubProperty.Replace(inWorkspace(a.file)), a.line)
	}
	return fmt.Sprintf("::error %stitle=%s::%s", place, githubProperty.Replace(a.title), githubData.Replace(a.text))
}

// inWorkspace returns a file's path from the root of the repository, because a step may run in another directory.
func inWorkspace(file string) string {
	absolute, err := filepath.Abs(file)
	if err != nil {
		return file
	}
	if relative, err := filepath.Rel(os.Getenv("GITHUB_WORKSPACE"), absolute); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return filepath.Clean(file)
}

// GitHubAnnotations writes a GitHub Actions error annotation for each drill that did not pass. Annotations appear on the pull
// request, at the runbook line if one is known. If there are more than GitHub shows, the last annotation lists the remaining
// drills.
func GitHubAnnotations(w io.Writer, drills []Outcome) error {
	var all []annotation
	outcomes := legibleOutcomes(drills)
	titles := sections.Titles(outcomes)
	for i, o := range outcomes {
		result := sections.Drill(o, "", sections.Text)
		a := annotation{title: strings.ToUpper(result.Verdict) + ": " + titles[i], file: result.File, line: result.Line}
		switch why := result.Reason(); {
		case o.Err != nil:
			a.text = o.Err.Error()
		case why != "":
			a.text = why + "\nto run it again: " + o.Report.Rerun
		default:
			continue
		}
		if result.OtherEtcd != "" {
			a.text += "\nother etcd: " + result.OtherEtcd
		}
		all = append(all, a)
	}
	if len(all) > githubShows {
		others := lists.Map(all[githubShows-1:], func(a annotation) string { return a.title })
		all = append(all[:githubShows-1], annotation{title: fmt.Sprintf("%d more drills did not pass", len(others)), text: strings.Join(others, "\n")})
	}
	for _, a := range all {
		if _, err := fmt.Fprintln(w, a); err != nil {
			return fmt.Errorf("write the annotations for GitHub: %w", err)
		}
	}
	return nil
}
