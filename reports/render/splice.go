package render

import (
	"errors"
	"fmt"
	"strings"
)

// The markers between which Splice puts a section, each on a line of its own.
const (
	CatalogueBegin = "<!-- catalogue: begin -->"
	CatalogueEnd   = "<!-- catalogue: end -->"
)

// Splice returns the document with the section between the two markers replaced.
// It refuses a document in which they are not there exactly once, in order, because the
// section is then ambiguous.
func Splice(document, section string) (string, error) {
	var at [2]int
	for i, marker := range []string{CatalogueBegin, CatalogueEnd} {
		at[i] = -1
		offset := 0
		for text := range strings.Lines(document) {
			if strings.TrimRight(text, "\r\n") == marker {
				if at[i] >= 0 {
					return "", fmt.Errorf("the line %s appears more than once", marker)
				}
				at[i] = offset
			}
			offset += len(text)
		}
		if at[i] < 0 {
			return "", fmt.Errorf("the line %s is missing", marker)
		}
	}
	if at[1] < at[0] {
		return "", errors.New("the line " + CatalogueEnd + " comes before " + CatalogueBegin)
	}
	return document[:at[0]] + CatalogueBegin + "\n" + section + document[at[1]:], nil
}
