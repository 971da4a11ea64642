package render

import (
	"fmt"
	"io"
	"strings"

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

// GitHubAnnotations writes a workflow command of GitHub Actions for each drill that did not hold. They stand on the
// page of the pull request. If there are more than GitHub shows, the last names the others.
func GitHubAnnotations(w io.Writer, drills []Outcome) error {
	var titles, texts []string
	for _, o := range legibleOutcomes(drills) {
		var text string
		result := sections.Drill(o, "", sections.Screen)
		switch why := result.Because; {
		case o.Err != nil:
			text = o.Err.Error()
		case why != "":
			text = why + "\nto run it again: " + o.Report.Rerun
		default:
			continue
		}
		titles = append(titles, strings.ToUpper(result.Verdict)+": "+o.Scenario)
		texts = append(texts, text)
	}
	if len(titles) > githubShows {
		others := titles[githubShows-1:]
		texts = append(texts[:githubShows-1], strings.Join(others, "\n"))
		titles = append(titles[:githubShows-1:githubShows-1], fmt.Sprintf("%d more drills did not hold", len(others)))
	}
	for i, title := range titles {
		if _, err := fmt.Fprintf(w, "::error title=%s::%s\n", githubProperty.Replace(title), githubData.Replace(texts[i])); err != nil {
			return fmt.Errorf("write the annotations for GitHub: %w", err)
		}
	}
	return nil
}
