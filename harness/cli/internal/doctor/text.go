package doctor

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// indent is the width of the column of states.
const indent = 9

// Text returns the result for a terminal of this width; 0 means the default. It shows the first line of each error, once.
func (r Result) Text(width int) string {
	width = cmp.Or(width, render.Width)
	var b strings.Builder
	shownFor := map[string]string{}
	for _, k := range r.Kinds {
		if first, shown := shownFor[k.Detail]; shown {
			k.Detail = fmt.Sprintf("see %q", first)
			k.Hints = nil
		} else {
			shownFor[k.Detail] = k.title
		}
		b.WriteString(hang(string(k.State), indent, width, k.title+": "+words.FirstLine(k.Detail)))
		for _, advice := range k.Hints {
			b.WriteString(hang("", indent, width, "hint: "+advice))
		}
	}
	if r.BlockedPlan != "" {
		return b.String() + "\n" + hang("", 0, width, "The drills of "+r.BlockedPlan+" cannot start, because they need system containers: see the hints above.")
	}
	choice := strings.TrimSuffix("Drills use the "+r.Runtime+" runtime, "+r.Reason, ", ")
	return b.String() + "\n" + hang("", 0, width, choice+".") + hang("", 0, width, conclusions[r.State])
}

var conclusions = map[State]string{
	Ready:   "The preflight checks passed. No host was started.",
	Blocked: "Drills cannot start: see the hints above.",
	Untried: "The checks could not determine whether drills can start.",
}

// hang formats a label followed by text with a hanging indent: the text starts at column, and is wrapped at width.
func hang(label string, column, width int, text string) string {
	var lines strings.Builder
	line := fmt.Sprintf("%-*s", column, label)
	for i, word := range strings.Fields(harness.Printable(text)) {
		switch {
		case i == 0:
			line += word
		case len(line)+1+len(word) <= width:
			line += " " + word
		default:
			lines.WriteString(line + "\n")
			line = strings.Repeat(" ", column) + word
		}
	}
	return lines.String() + line + "\n"
}
