package workstation

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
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
		for frame := range strings.SplitSeq(place, traced.CalledFrom) {
			if name, _, _ := strings.Cut(frame, ":"); name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	for _, name := range names {
		text, err := r.runbook.Read(name) // the file may be outside the project
		if err == nil && !slices.Contains(text, 0) && len(sources) < maxSources {
			sources = append(sources, harness.RunbookSource{Name: name, Text: string(text)})
		}
	}
	return sources
}
