package jobtrace

import (
	_ "embed" // for the script
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
)

// Prelude makes bash log each command to the file "log" in Dir.
//
//go:embed trace.bash
var Prelude string

// Dir is writable even in a unit's sandbox. The path is repeated in trace.bash.
const Dir = "/dev/shm/firedrill-job"

// Run is a traced run of a job.
type Run struct {
	Log   string
	Files []File // if two have the same name, a relative path means the first
}

// File is a file of the user's that the job may run or source.
type File struct {
	Path     string // where the job runs
	Text     string
	Inserted int // how many lines were inserted at its start for the trace

	Source       string             // the path on the user's machine
	LineInSource func(line int) int // nil: Text is the whole of Source
}

// Line is a line of a File, with its continuation lines.
type Line struct {
	Start  location.Frame // on the user's machine
	Text   string
	Prunes bool // the host had fewer backups after it; only if they were counted
}

// event is a command that bash is about to run.
type event struct {
	status  int   // $?
	parts   []int // PIPESTATUS
	level   int   // grows with each subshell and each script that a script runs
	depth   int   // grows with each function and each sourced file
	backups int   // the number of backups on the host, if counted
	text    string
	missing string // the program that the command looks for in vain
	printed string // the errors until the next event

	stack location.Stack // empty if the command is not in one of the Files
	lines []Line         // one for each frame of stack
}

// The separators of trace.bash.
const (
	eventMark = "\036"
	separator = "\037"
	newline   = "\035"
)

func (r Run) events() (events []event) {
	for _, entry := range strings.Split(r.Log, eventMark)[1:] {
		head, printed, _ := strings.Cut(entry, "\n")
		fields := strings.SplitN(head, separator, 7)
		if len(fields) < 7 {
			continue
		}
		frames := strings.Split(fields[3], newline)
		e := event{
			status: number(fields[0]), level: number(fields[2]), depth: len(frames), backups: number(fields[4]), missing: fields[5],
			text: strings.ReplaceAll(fields[6], newline, "\n"), printed: printed,
		}
		for part := range strings.FieldsSeq(fields[1]) {
			e.parts = append(e.parts, number(part))
		}
		for _, frame := range frames {
			at, line, ok := r.resolve(location.Parse(frame).Innermost())
			if !ok {
				break
			}
			e.stack = append(e.stack, at)
			e.lines = append(e.lines, line)
		}
		events = append(events, e)
	}
	return events
}

// number returns 0 for an empty or damaged field.
func number(field string) int {
	n, _ := strconv.Atoi(field)
	return n
}

// resolve converts a frame of the running job to one on the user's machine.
func (r Run) resolve(frame location.Frame) (_ location.Frame, _ Line, ok bool) {
	at := slices.IndexFunc(r.Files, func(f File) bool { return f.Path == path.Clean(frame.File) })
	if at < 0 { // the path may be relative, or lead through a link
		at = slices.IndexFunc(r.Files, func(f File) bool { return path.Base(f.Path) == path.Base(frame.File) })
	}
	if at < 0 {
		return location.Frame{}, Line{}, false
	}
	f := r.Files[at]
	frame.Line -= f.Inserted
	text, first := frame.CommandIn(f.Text)
	return f.frame(frame.Line), Line{Start: f.frame(first), Text: strings.Join(strings.Fields(text), " ")}, first > 0
}

func (f File) frame(line int) location.Frame {
	if f.LineInSource != nil {
		line = f.LineInSource(line)
	}
	return location.Frame{File: f.Source, Line: line}
}

// Output returns the errors that the job printed.
func (r Run) Output() string {
	var all strings.Builder
	for _, entry := range strings.Split(r.Log, eventMark)[1:] {
		_, printed, _ := strings.Cut(entry, "\n")
		all.WriteString(printed)
	}
	return all.String()
}

// Lines returns the lines that ran, in order, including those in functions that a trap calls. A line outside the Files has no Text.
func (r Run) Lines() (lines []Line) {
	before := 0
	for _, e := range r.events() {
		n := len(lines)
		if n > 0 {
			lines[n-1].Prunes = e.backups < before
		}
		if len(e.lines) > 0 && (n == 0 || lines[n-1].Start != e.lines[0].Start) {
			lines = append(lines, e.lines[0])
			before = e.backups
		}
		if len(e.lines) == 0 && e.depth == 1 && n > 0 && lines[n-1].Text != "" { // cron's own command, or a trap's
			lines = append(lines, Line{})
			before = e.backups
		}
	}
	return lines
}
