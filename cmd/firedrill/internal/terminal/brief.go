package terminal

import (
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// crashLoop is how many crashes for the same reason are called a crash loop.
const crashLoop = 2

var (
	crash  = regexp.MustCompile(`^etcd exited with status [1-9]`)
	digits = regexp.MustCompile(`[0-9]+`)
	// routine matches the events of every drill that goes well. An event that it does not know is shown.
	routine = regexp.MustCompile(`^([0-9]+ (hosts? up|members? serving)|steady state|detected|installed|preloaded|authentication is enabled|` +
		`a fresh client|redundant since|collecting evidence|its data directory is saved|the drill is over|verdict)\b`)
	// infoLog matches the informational log lines of etcd's tools, of which one restore prints a dozen.
	infoLog = regexp.MustCompile(`^\S+\tinfo\t|^\{"level":"info"`)
)

// briefFilter chooses the events of a drill that a terminal shows without --verbose.
type briefFilter struct {
	crashes map[string]int // by host and reason
}

// keep reports whether an event is shown. It may reword the event.
func (f briefFilter) keep(e *harness.Event) bool {
	begins := func(prefix string) bool { return strings.HasPrefix(e.Text, prefix) }
	switch e.Kind {
	case harness.DrillEvent:
		return !routine.MatchString(e.Text)
	case harness.HostLine:
		if !crash.MatchString(e.Text) {
			return begins("the manifest")
		}
		reason := e.Host + " " + digits.ReplaceAllString(e.Text, "") // times and ports differ from crash to crash
		f.crashes[reason]++
		e.Text = "crash loop: " + e.Text
		return f.crashes[reason] == crashLoop
	case harness.BackupEvent:
		return strings.Contains(e.Text, " failed: ")
	case harness.FaultEvent:
		return !begins("in effect")
	case harness.TrialEvent:
		name, begun := strings.CutPrefix(e.Text, "trial: ") // the line has the kind already
		e.Text = name
		return begun || begins("not tried:")
	case harness.RunbookEvent:
		return !infoLog.MatchString(e.Text)
	}
	return true
}
