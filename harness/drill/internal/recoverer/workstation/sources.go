package workstation

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

// maxSources is how many files of a runbook the evidence has.
const maxSources = 20

// sources returns the text of the runbook, and of the other project files to which the evidence refers.
func (r *runner) sources(ev harness.Evidence) (sources []harness.RunbookSource) {
	var places []string
	if failure := r.procedure.Failure.Command; failure != nil {
		places = append(places, failure.Place)
	}
	for _, l := range ev.FailedLines {
		places = append(places, l.Place)
	}
	for _, s := range ev.Steps {
		places = append(places, s.Place)
	}
	for _, l := range ev.Runbook.Times {
		places = append(places, l.Place)
	}
	names := []string{r.runbook.Name}
	for _, place := range places {
		for _, frame := range location.Parse(place) {
			if !slices.Contains(names, frame.File) {
				names = append(names, frame.File)
			}
		}
	}
	for _, name := range names {
		source, err := r.storedSource(name) // the file may be outside the project
		if err == nil && !strings.Contains(source.Text, "\x00") && len(sources) < maxSources {
			sources = append(sources, source)
		}
	}
	return sources
}

// linesAt returns the line at a place, and the lines of its callers, without the values that they assign.
func (r *runner) linesAt(place string) string {
	var lines []string
	for _, frame := range location.Parse(place) {
		source, _ := r.storedSource(frame.File) // an unreadable file is treated as empty
		line, _ := frame.CommandIn(source.Text)
		lines = append(lines, password.WithoutValues(line))
	}
	return strings.Join(lines, "\n")
}

// storedSource returns a project file. A sourced file is masked as a whole, because a value may have several lines. If it does not
// parse, it ends at its first assignment.
func (r *runner) storedSource(name string) (harness.RunbookSource, error) {
	content, err := r.runbook.Read(name)
	source := harness.RunbookSource{Name: name, Text: string(content)}
	if _, isSourced := r.sourced.Load(name); isSourced && name != r.runbook.Name {
		masked := password.FileWithoutValues(source.Text)
		source.Cut = strings.Count(masked, "\n") < strings.Count(source.Text, "\n")
		source.Text = masked
	}
	return source, err
}
