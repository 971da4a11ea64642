package render

import (
	"fmt"
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// Search returns the result of a search as text.
func (s Style) Search(r reports.Search) string {
	return s.text(sections.Search(legible(r), sections.Text))
}

// SearchMarkdown returns the result of a search for a pull request or the summary of a CI job.
func SearchMarkdown(r reports.Search) string {
	return markdown(sections.Search(legible(r), sections.Markdown))
}

// SearchHTML writes a search as one HTML page, as HTML does for drills.
func SearchHTML(w io.Writer, r reports.Search) error {
	return writePage(w, "drills", "Chaos: "+r.Verdict.Word(), sections.Search(legible(r), sections.HTML))
}

// SearchJUnit writes a search as a JUnit file. The search is one test case, because its schedules differ from run to run. Each
// kind of event that cannot run is a skipped case.
func SearchJUnit(w io.Writer, r reports.Search) error {
	r = legible(r)
	result := sections.Search(r, sections.Text)
	c := junitCase{
		Name: "chaos", Class: "firedrill." + r.Runtime,
		Time:       seconds((time.Duration(r.Took) * time.Millisecond).Seconds()),
		Properties: []junitProperty{{"seed", fmt.Sprint(r.Seed)}, {"verdict", result.Verdict}, {"schedules passed", fmt.Sprint(r.Held)}},
	}
	if r.Shard > 0 {
		c.Name += fmt.Sprintf(" (shard %d of %d)", r.Shard, r.Shards)
	}
	switch text := (Style{}).text(result); {
	case r.Verdict == harness.Held:
		c.Out = text
	case r.Verdict == harness.Inconclusive && r.Broke():
		c.Error = &junitProblem{Type: sections.Broke, Message: result.Sentence, Text: text}
	default:
		c.Failure = &junitProblem{Type: result.Verdict, Message: result.Sentence, Text: text}
	}
	suite := junitSuite{Name: "firedrill chaos", Time: c.Time, Cases: []junitCase{c}}
	for _, k := range r.Kinds {
		if k.CannotRun != "" {
			id := junitID{Name: c.Name + " with " + k.Kind, Class: c.Class}
			suite.Cases = append(suite.Cases, junitCase{junitID: id, Time: seconds(0), Skipped: &junitProblem{Type: "not tried", Message: k.CannotRun}})
		}
	}
	return writeJUnit(w, suite)
}
