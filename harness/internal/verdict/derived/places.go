package derived

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

// placesIn returns the runbook location (FILE:LINE) of each line of a step's command or input. It allows for continuation lines
// that the shell has joined.
func placesIn(text string, s harness.StepRecord, file harness.RunbookFile, isInput bool) (places []string) {
	name := cmp.Or(file.InProject, filepath.Base(file.Path))
	number := firstLine(s, name, file.HereDocuments, isInput)
	for line := range strings.SplitSeq(text, "\n") {
		if number == 0 {
			places = append(places, s.Place)
			continue
		}
		places = append(places, location.Format(name, number))
		for !strings.HasSuffix(line, `\`) && slices.Contains(file.Continued, number) {
			number++
		}
		number++
	}
	return places
}

// firstLine returns the runbook's line at which the here-document or the quoted script of a step begins, or 0.
func firstLine(s harness.StepRecord, name string, documents []harness.HereDocument, isInput bool) int {
	for _, frame := range location.Parse(s.Place) {
		for _, doc := range documents {
			switch {
			case frame.File != name, frame.Line != doc.Command:
			case isInput == (doc.Input > doc.Command):
				return doc.Input
			case !isInput && strings.Contains(s.Command, "<<"): // the trace of a script on a host includes the document
				return doc.Command
			}
		}
	}
	return 0
}
