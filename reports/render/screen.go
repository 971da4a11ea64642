package render

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// screenRows is the height of a terminal.
const screenRows = 24

// fitted returns a result that fits a screen. Its last section has the evidence, and stays. The others stay if they have room,
// earlier ones first.
func (s Style) fitted(r sections.Result) string {
	details, evidence := r.Sections[:len(r.Sections)-1], r.Sections[len(r.Sections)-1]
	with := func(details ...sections.Section) string {
		r.Sections = slices.Concat(details, []sections.Section{evidence})
		return s.text(r)
	}
	for len(evidence.Verbatim) > 1 && s.rows(with()) > screenRows { // a command cannot be shortened
		evidence.Verbatim = evidence.Verbatim[:len(evidence.Verbatim)-1]
	}
	var shown []sections.Section
	for _, section := range details {
		if s.rows(with(append(shown, section)...)) <= screenRows {
			shown = append(shown, section)
		}
	}
	return with(shown...)
}

// rows counts the rows that a text takes. The terminal wraps lines that are too long for it.
func (s Style) rows(text string) (rows int) {
	for line := range strings.Lines(text) {
		rows += 1 + max(visible(strings.TrimSuffix(line, "\n"))-1, 0)/s.width()
	}
	return rows
}
