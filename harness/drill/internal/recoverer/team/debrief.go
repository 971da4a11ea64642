package team

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// debriefOf returns the debrief for the dashboard.
func debriefOf(r reports.Report) (sections []gameday.DebriefSection) {
	for title, lines := range render.Debrief(r) {
		sections = append(sections, gameday.DebriefSection{Title: title, Lines: lines})
	}
	return sections
}

// debriefText returns the debrief for the shells.
func debriefText(r reports.Report) string {
	var text strings.Builder
	for title, lines := range render.Debrief(r) {
		fmt.Fprintf(&text, "  %s\n", title)
		for _, line := range lines {
			fmt.Fprintf(&text, "    - %s\n", line)
		}
	}
	return text.String()
}

// setDebrief stores the debrief, which the dashboard shows with the verdict.
func (e *state) setDebrief(debrief []gameday.DebriefSection) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.debrief = debrief
}
