package render

import (
	"iter"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// Debrief yields the sections of a game day's debrief as plain text: each title with its lines. Other drills have none.
func Debrief(r reports.Report) iter.Seq2[string, []string] {
	return func(yield func(string, []string) bool) {
		if r.GameDay == nil || len(r.Strikes) == 0 {
			return
		}
		for _, s := range sections.Debrief(legible(r)) {
			if !yield(s.Title, s.List) {
				return
			}
		}
	}
}
