package render

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// screenRows is the height of a terminal.
const screenRows = 24

// heldRows is the height of a passed drill's result in a log. With its progress, such a drill takes at most 40 lines.
const heldRows = 19

// fittedHeld returns the most detailed result of a passed drill that fits the screen.
func (s Style) fittedHeld(r reports.Report) string {
	room := heldRows
	if s.Width > 0 {
		room = screenRows
	}
	for _, result := range sections.HeldOnScreen(r) {
		last := len(result.Sections) - 1
		details := s.section(sections.Section{Sections: result.Sections[:last]}, 2)
		text := joinBlocks([]string{s.header(result) + s.section(result.Sections[last], 2), details})
		if s.height(text) <= room || r.GameDay != nil { // a team wants to see its times
			return text
		}
	}
	return s.Short(r)
}

// height counts the rows of a text on a terminal, or its lines in a log.
func (s Style) height(text string) int {
	if s.Width == 0 {
		return strings.Count(text, "\n")
	}
	return s.rows(text)
}

// fitted formats a result to fit a screen. The last section, which has the evidence path, is always kept. Other sections are
// kept in order if they fit.
func (s Style) fitted(r sections.Result) string {
	details := r.Sections[:len(r.Sections)-1]
	r.Sections = r.Sections[len(r.Sections)-1:]
	r = s.fittedHeader(r)
	evidence := r.Sections
	with := func(details ...sections.Section) string {
		r.Sections = slices.Concat(details, evidence)
		return s.text(r)
	}
	var shown []sections.Section
	for _, section := range details {
		if s.height(with(append(shown, section)...)) <= screenRows {
			shown = append(shown, section)
		}
	}
	return with(shown...)
}

// screenLayouts are the layouts of a header, from the most generous to the tightest.
var screenLayouts = []struct {
	rows, diffLines, down, changes int  // of the observations
	commands                       bool // all commands below the evidence stay
}{
	{4, 6, 7, 3, true}, {3, 4, 7, 1, true},
	{3, 4, 7, 1, false}, {2, 4, 7, 1, false}, {2, 2, 3, 1, false}, {2, 2, 1, 1, false}, {1, 2, 1, 1, false}, {1, 0, 1, 1, false},
}

// fittedHeader shortens the observations of a result whose only section has the evidence. If that is not enough, it leaves
// out the commands below the evidence, because a command cannot be shortened, and then the last observations.
func (s Style) fittedHeader(whole sections.Result) (r sections.Result) {
	fits := func() bool { return s.height(s.text(r)) <= screenRows }
	row := max(s.width()-2-factWidth, narrowest)
	for _, layout := range screenLayouts {
		const slack = 8 // characters per row lost to word wrapping
		r = whole.Shortened(sections.Room{
			Letters: layout.rows * (row - slack), DiffLetters: row, DiffLines: layout.diffLines, Down: layout.down, Changes: layout.changes,
		})
		r.Sections = slices.Clone(whole.Sections)
		for evidence := &r.Sections[0]; !layout.commands && len(evidence.Verbatim) > 1 && !fits(); {
			evidence.Verbatim = evidence.Verbatim[:len(evidence.Verbatim)-1]
		}
		if fits() {
			return r
		}
	}
	for len(r.Observations) > 0 && !fits() {
		r.Observations = r.Observations[:len(r.Observations)-1]
	}
	return r
}

// rows counts the rows that a text takes. The terminal wraps lines that are too long for it.
func (s Style) rows(text string) (rows int) {
	for line := range strings.Lines(text) {
		rows += 1 + max(visible(strings.TrimSuffix(line, "\n"))-1, 0)/s.width()
	}
	return rows
}
