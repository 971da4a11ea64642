package render

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// textColumn is where the text of a progress line starts.
const textColumn = 25

// ProgressHeading names the columns of Progress.
func (s Style) ProgressHeading() string {
	return s.paint(dim, fmt.Sprintf("%8s  %-4s  %-7s  %s", "seconds", "etcd", "what", "happened")) + "\n"
}

// Progress returns one event as a line: its offset in seconds, whether etcd is serving (up, DOWN, or nothing while there is
// no traffic), its kind and its text. A long text is wrapped, except in a brief log. The result ends with a line break.
func (s Style) Progress(e harness.Event) string {
	e = legible(e)
	mark := "    "
	if e.Serving != nil {
		mark = s.paint(green, "up  ")
		if !*e.Serving {
			mark = s.paint(red, "DOWN")
		}
	}
	text := e.Text
	if e.Host != "" && !strings.HasPrefix(text, e.Host+":") {
		text = e.Host + ": " + text
	}
	text = cmp.Or(e.Display, text)

	label := fmt.Sprintf("%8.3f  %s  %s", e.At.Seconds(), mark, s.kind(e.Kind))
	if s.Brief && s.Width == 0 {
		return padded(label, textColumn) + strings.Join(strings.Fields(text), " ") + "\n"
	}
	return s.hang(label, textColumn, text)
}

func (s Style) kind(k harness.EventKind) string {
	switch k {
	case harness.FaultEvent:
		return s.paint(red, string(k))
	case harness.WarningEvent:
		return s.paint(yellow, string(k))
	case harness.StepEvent, harness.ServiceEvent:
		return s.paint(bold, string(k))
	}
	return string(k)
}
