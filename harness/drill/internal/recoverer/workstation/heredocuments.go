package workstation

import (
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

var (
	opensDocument = regexp.MustCompile(`(^|[^<])<<-?\s*['"\\]?[A-Za-z_]`)
	continues     = regexp.MustCompile(`\\\r?\n$`)
)

// hereDocuments returns the here-documents of a script or a page. A step's input is often a script for a host, and a
// diagnosis can then name one line of it.
func hereDocuments(source string) (documents []harness.HereDocument) {
	number, command, opened := 0, 1, false
	for line := range strings.Lines(source) {
		number++
		opened = opened || opensDocument.MatchString(line)
		if continues.MatchString(line) {
			continue
		}
		if opened {
			documents = append(documents, harness.HereDocument{Command: command, Input: number + 1})
		}
		command, opened = number+1, false
	}
	return documents
}
