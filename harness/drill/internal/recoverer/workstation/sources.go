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
		text, err := r.storedText(name) // the file may be outside the project
		if err == nil && !strings.Contains(text, "\x00") && len(sources) < maxSources {
			sources = append(sources, harness.RunbookSource{Name: name, Text: text})
		}
	}
	return sources
}

// linesAt returns the line at a place, and the lines of its callers, without the values that they assign.
func (r *runner) linesAt(place string) string {
	var lines []string
	for _, frame := range location.Parse(place) {
		text, _ := r.storedText(frame.File) // an unreadable file is treated as empty
		line, _ := frame.CommandIn(text)
		lines = append(lines, password.WithoutValues(line))
	}
	return strings.Join(lines, "\n")
}

// storedText returns the text of a project file. A sourced file is masked as a whole, because a value may have several lines.
func (r *runner) storedText(name string) (string, error) {
	text, err := r.runbook.Read(name)
	if _, isSourced := r.sourced.Load(name); isSourced && name != r.runbook.Name {
		return password.WithoutValues(string(text)), err
	}
	return string(text), err
}
