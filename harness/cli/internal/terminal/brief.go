package terminal

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// crashLoop is how many crashes for the same reason are called a crash loop.
const crashLoop = 2

var digits = lazyregexp.New(`[0-9]+`)

// briefFilter chooses the events of a drill that are shown without --verbose.
type briefFilter struct {
	crashes map[string]int // by host and reason
}

// keep reports whether an event is shown. It may reword the event.
func (f briefFilter) keep(e *harness.Event) bool {
	switch {
	case e.Kind == harness.PhaseEvent:
		return true
	case e.Routine, e.Kind == harness.RunbookEvent:
		return false
	case e.Crash:
		reason := e.Host + " " + digits.ReplaceAllString(e.Text, "") // times and ports differ from crash to crash
		f.crashes[reason]++
		e.Text = "crash loop: " + e.Text
		e.Display = strings.Replace(e.Display, ": ", ": crash loop: ", 1)
		return f.crashes[reason] == crashLoop
	}
	e.Text = strings.TrimPrefix(e.Text, string(e.Kind)+": ") // the line has the kind already
	e.Display = strings.TrimPrefix(e.Display, string(e.Kind)+": ")
	return true
}
