package diagnosis

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// calledFrom separates the stack frames of a runbook location (a "place"), as in "lib.sh:3, called from restore.sh:12".
const calledFrom = ", called from "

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
	frame, _, _ := strings.Cut(place, calledFrom)
	file, number := splitFrame(frame)
	if number <= 0 || runbook.Path == "" || path.IsAbs(file) {
		return "", 0
	}
	toRoot := strings.Repeat("../", strings.Count(runbook.InProject, "/"))
	return filepath.Join(filepath.Dir(runbook.Path), toRoot, file), number
}

func splitFrame(frame string) (file string, number int) {
	at := strings.LastIndex(frame, ":")
	number, _ = strconv.Atoi(frame[at+1:])
	return frame[:max(at, 0)], number
}

// ownFrame returns the stack frame in which l's call is actually written, skipping wrappers such as `retry`. If the source does
// not show this, it returns the innermost frame outside a helper function.
func (d *drill) ownFrame(l *line) string {
	frames := strings.Split(l.Place, calledFrom)
	firstWord, _, _ := strings.Cut(l.Text, " ")
	if name := cmp.Or(l.Subcommand, l.Program, firstWord); name != "" && l.Action != harness.ActionExit {
		if frame := lists.Find(frames, func(frame string) bool { return strings.Contains(d.source(frame), name) }); frame != nil {
			return *frame
		}
	}
	if len(frames) == 1 && l.step.Kind == harness.StepCommand { // sh does not name the callers of a function
		return cmp.Or(d.onlyLineWith(l.Subcommand, l.Place), l.Place)
	}
	for i, frame := range frames[:len(frames)-1] {
		if !d.inHelper(l, frame, strings.Join(frames[i+1:], calledFrom)) {
			return frame
		}
	}
	return frames[len(frames)-1]
}

// onlyLineWith returns the only line in a frame's file that has a subcommand of two words, or "". A single word such as
// "start" is too common.
func (d *drill) onlyLineWith(subcommand, frame string) string {
	name, _ := splitFrame(frame)
	file := d.sourceFile(name)
	if !strings.Contains(subcommand, " ") || strings.Count(file, subcommand) != 1 {
		return ""
	}
	before, _, _ := strings.Cut(file, subcommand)
	return name + ":" + strconv.Itoa(1+strings.Count(before, "\n"))
}

// inHelper reports whether a frame is in a function that is called from several lines, only repeats a command, or only exits.
func (d *drill) inHelper(l *line, frame, callers string) bool {
	if slices.ContainsFunc(d.lines, func(other *line) bool {
		_, others, inFrame := strings.Cut(other.step.Place, frame+calledFrom)
		return inFrame && others != callers
	}) {
		return true
	}
	work := lists.Filter(d.lines, func(other *line) bool {
		return strings.HasSuffix(other.step.Place, calledFrom+callers) && !idles(other)
	})
	if slices.ContainsFunc(work, func(other *line) bool { return other.step.Place != l.Place }) {
		return false
	}
	triedBefore := func(other *line) bool { return other.Host == l.Host && other.Step < l.Step && failed(other) }
	return l.Action == harness.ActionExit || slices.ContainsFunc(work, triedBefore)
}

// source returns the text of the command that begins at a frame, with its continued lines; "" if it is not known.
func (d *drill) source(frame string) (text string) {
	name, number := splitFrame(frame)
	for one := range strings.Lines(d.sourceFile(name)) {
		number--
		if number > 0 {
			continue
		}
		text += one
		if !strings.HasSuffix(one, "\\\n") {
			break
		}
	}
	return text
}

// sourceFile returns the text of one of the runbook's files; "" if it is not known.
func (d *drill) sourceFile(name string) string {
	file := lists.Find(d.RunbookFile.Sources, func(s harness.RunbookSource) bool { return s.Name == name })
	if file == nil {
		return ""
	}
	return file.Text
}
