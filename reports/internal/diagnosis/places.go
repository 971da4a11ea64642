package diagnosis

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// maxCommand is the maximum length of a command in a cause, in characters.
const maxCommand = 200

// locate returns a Cause with only the step, command and location of l set. It returns the zero Cause if l is nil.
func (d *drill) locate(l *line) (c Cause) {
	if l == nil {
		return c
	}
	c.Step = l.Step
	c.Host = l.Host
	c.Place = d.ownFrame(l)
	c.Command = strings.Join(strings.Fields(l.Text), " ")
	if l.step.Kind == harness.StepDocumented || l.step.Kind == harness.StepTask {
		c.Command = cmp.Or(l.step.Name, c.Command)
	}
	c.Command = words.Clip(c.Command, maxCommand)
	c.File, c.Line = FileAndLine(d.RunbookFile, c.Place)
	return c
}

// FileAndLine returns the path and the line of a location's innermost frame, or nothing if that is not in the runbook's files.
func FileAndLine(runbook harness.RunbookFile, place string) (string, int) {
	frame := harness.ParsePlace(place).Innermost()
	if frame.Line == 0 || runbook.Path == "" || path.IsAbs(frame.File) {
		return "", 0
	}
	toRoot := strings.Repeat("../", strings.Count(runbook.InProject, "/"))
	return filepath.Join(filepath.Dir(runbook.Path), toRoot, frame.File), frame.Line
}

// ownFrame returns the stack frame in which l's call is actually written, skipping wrappers such as `retry`. If the source does
// not show this, it returns the innermost frame outside a helper function.
func (d *drill) ownFrame(l *line) string {
	frames := harness.ParsePlace(l.Place)
	if len(frames) == 0 {
		return ""
	}
	firstWord, _, _ := strings.Cut(l.Text, " ")
	onlyPassesOn := l.Action == harness.ActionExit || l.Program == "eval" // a caller has chosen the status or the code
	if name := cmp.Or(l.Subcommand, l.Program, firstWord); name != "" && !onlyPassesOn {
		if frame := lists.Find(frames, func(frame harness.PlaceFrame) bool { return strings.Contains(d.source(frame), name) }); frame != nil {
			return frame.String()
		}
	}
	if len(frames) == 1 && l.step.Kind == harness.StepCommand { // sh does not name the callers of a function
		return cmp.Or(d.onlyLineWith(l.Subcommand, frames[0].File), l.Place)
	}
	for i, frame := range frames[:len(frames)-1] {
		if !d.inHelper(l, frame, frames[i+1:]) {
			return frame.String()
		}
	}
	return frames[len(frames)-1].String()
}

// onlyLineWith returns the only line in a file that has a subcommand of two words, or "". A single word such as
// "start" is too common.
func (d *drill) onlyLineWith(subcommand, name string) string {
	file := d.sourceFile(name)
	if !strings.Contains(subcommand, " ") || strings.Count(file, subcommand) != 1 {
		return ""
	}
	before, _, _ := strings.Cut(file, subcommand)
	return harness.PlaceFrame{File: name, Line: 1 + strings.Count(before, "\n")}.String()
}

// inHelper reports whether a frame is in a function that is called from several lines, only repeats a command, or only exits.
func (d *drill) inHelper(l *line, frame harness.PlaceFrame, callers []harness.PlaceFrame) bool {
	if slices.ContainsFunc(d.lines, func(other *line) bool {
		stack := harness.ParsePlace(other.step.Place)
		at := slices.Index(stack, frame)
		others := stack[at+1:]
		return at >= 0 && len(others) > 0 && !slices.Equal(others, callers)
	}) {
		return true
	}
	work := lists.Filter(d.lines, func(other *line) bool {
		stack := harness.ParsePlace(other.step.Place)
		depth := len(stack) - len(callers)
		return depth > 0 && slices.Equal(stack[depth:], callers) && !idles(other)
	})
	if slices.ContainsFunc(work, func(other *line) bool { return other.step.Place != l.Place }) {
		return false
	}
	triedBefore := func(other *line) bool { return other.Host == l.Host && other.Step < l.Step && failed(other) }
	return l.Action == harness.ActionExit || slices.ContainsFunc(work, triedBefore)
}

// source returns the command at a line of the runbook; "" if it is not known.
func (d *drill) source(frame harness.PlaceFrame) string {
	command, _ := frame.CommandIn(d.sourceFile(frame.File))
	return command
}

// comment matches a comment in a shell script, in Python and in YAML.
var comment = lazyregexp.New(`(?m)(^|[ \t])#.*`)

// sourceFile returns the text of one of the runbook's files, without comments; "" if it is not known.
func (d *drill) sourceFile(name string) string {
	file := lists.Find(d.RunbookFile.Sources, func(s harness.RunbookSource) bool { return s.Name == name })
	if file == nil {
		return ""
	}
	return comment.ReplaceAllString(file.Text, "")
}
