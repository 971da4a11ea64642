package workstation

import (
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
)

// statuses is what a shell reports about the commands before an event.
type statuses struct {
	line    int    // $?
	parts   []int  // PIPESTATUS, which "!" does not invert; nil in sh
	lastJob string // $!
}

// parseStatuses reads a field such as "0 1 0&4711".
func parseStatuses(field string) (s statuses) {
	field, s.lastJob, _ = strings.Cut(field, "&")
	line, parts, _ := strings.Cut(field, " ")
	s.line, _ = strconv.Atoi(line)
	for part := range strings.FieldsSeq(parts) {
		status, _ := strconv.Atoi(part)
		s.parts = append(s.parts, status)
	}
	return s
}

// process identifies a shell or a subshell by the fields of its events.
type process struct {
	level int
	job   string
}

func (e event) process() process { return process{e.level, e.job} }

// levelsPerScript is how much event.level grows in a script that another script runs.
const levelsPerScript = 100

// pipeline is a single command, or the simple commands of a pipeline. bash does not report a loop or a group as a part of one.
type pipeline struct {
	commands    []event
	before      statuses
	hasCompound bool // a command has run in a subshell that none of the simple commands has started
}

func (t *trace) addToPipeline(e event, before statuses) {
	if t.pipelines == nil {
		t.pipelines = map[process]pipeline{}
	}
	own := t.pipelines[e.process()]
	own.commands = append(own.commands, e)
	own.before = before
	t.pipelines[e.process()] = own

	parent := process{e.level - 1, e.job}
	if outer, ok := t.pipelines[parent]; ok && outer.callerOf(e) < 0 {
		outer.hasCompound = true
		t.pipelines[parent] = outer
	}
}

// ownStatuses returns the status of each step after the pipeline. A step whose own status is not known gets that of the line.
func (p pipeline) ownStatuses(steps []runningStep, after statuses) (own []int) {
	isKnown := p.hasSetParts(after)
	for _, step := range steps {
		status := after.line
		if isKnown {
			if at := p.partOf(step, len(after.parts)); at >= 0 {
				status = after.parts[at]
			}
		}
		if step.atExit != nil && step.atExit.script == status {
			status = step.atExit.own
		}
		own = append(own, status)
	}
	return own
}

// hasSetParts reports whether PIPESTATUS is that of this pipeline. After `exit` and "&", it is still that of an earlier one.
func (p pipeline) hasSetParts(after statuses) bool {
	switch {
	case len(p.commands) == 0 || len(after.parts) == 0:
		return false
	case !slices.Equal(after.parts, p.before.parts):
		return true
	}
	program, _, _ := strings.Cut(p.commands[0].text, " ")
	return program != "exit" && after.lastJob == p.before.lastJob
}

// partOf returns the index of a step's status in PIPESTATUS, or -1.
func (p pipeline) partOf(step runningStep, parts int) int {
	first := p.commands[0]
	isSimple := step.event.level == first.level
	switch {
	case step.event.job != first.job:
		return -1
	case p.hasCompound && parts == 1 && !isSimple: // ( a )
		return 0
	case p.hasCompound && isSimple && parts == len(p.commands)+1: // a | while read
		return step.position
	case parts != len(p.commands):
		return -1
	case !isSimple:
		return p.callerOf(step.event)
	case p.hasCompound && step.position == 0: // in `a; { b; } | c`, a only seems to begin the pipeline
		return -1
	}
	return step.position
}

// callerOf returns the index of the first command that may have run a deeper one, or -1. That is a function, a command with a
// substitution, or the call of a script.
func (p pipeline) callerOf(inner event) int {
	return slices.IndexFunc(p.commands, func(e event) bool {
		inOtherScript := inner.level/levelsPerScript > e.level/levelsPerScript
		if inOtherScript {
			return !traced.Prints(e.text)
		}
		return e.function || hasSubstitution(e.text)
	})
}
