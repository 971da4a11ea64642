package terminal

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// crashLoop is how many crashes for the same reason are called a crash loop.
const crashLoop = 2

var (
	digits = lazyregexp.New(`[0-9]+`)
	// infoLog matches the informational log lines of etcd's tools, of which one restore prints a dozen.
	infoLog = lazyregexp.New(`^\S+\tinfo\t|^\{"level":"info"`)
)

// briefFilter chooses the events of a drill that a terminal shows without --verbose.
type briefFilter struct {
	crashes map[string]int // by host and reason
}

// keep reports whether an event is shown. It may reword the event.
func (f briefFilter) keep(e *harness.Event) bool {
	switch {
	case e.Routine:
		return false
	case e.Crash:
		reason := e.Host + " " + digits.ReplaceAllString(e.Text, "") // times and ports differ from crash to crash
		f.crashes[reason]++
		e.Text = "crash loop: " + e.Text
		return f.crashes[reason] == crashLoop
	case e.Kind == harness.RunbookEvent:
		return !infoLog.MatchString(e.Text)
	}
	e.Text = strings.TrimPrefix(e.Text, string(e.Kind)+": ") // the line has the kind already
	return true
}
