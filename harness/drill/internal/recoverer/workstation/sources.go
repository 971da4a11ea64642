package workstation

import (
	"slices"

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
		text, err := r.runbook.Read(name) // the file may be outside the project
		if _, isSourced := r.sourced.Load(name); isSourced && name != r.runbook.Name {
			text = []byte(password.WithoutValues(string(text)))
		}
		if err == nil && !slices.Contains(text, 0) && len(sources) < maxSources {
			sources = append(sources, harness.RunbookSource{Name: name, Text: string(text)})
		}
	}
	return sources
}
