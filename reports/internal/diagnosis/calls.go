package diagnosis

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// line is one program invocation (a call) within a recovery step. If a step's calls are unknown, one line represents the whole
// step, and has only a source location and a text.
type line struct {
	harness.StepCall
	step *harness.StepRecord
}

// readLines returns the calls of all steps that ran, in order.
func (d *drill) readLines() (lines []*line) {
	type key struct {
		step int
		host string
	}
	calls := map[key][]harness.StepCall{}
	for _, c := range d.Calls {
		calls[key{c.Step, c.Host}] = append(calls[key{c.Step, c.Host}], c)
	}
	steps := slices.SortedStableFunc(slices.Values(d.Steps), func(a, b harness.StepRecord) int { return cmp.Compare(a.At, b.At) })
	for i, s := range steps {
		if s.Kind == harness.StepRunbook || s.Kind == harness.StepBlock || s.Outcome == harness.StepSkipped {
			continue
		}
		own := calls[key{s.Number, s.Host}]
		if own == nil {
			lines = append(lines, wholeStep(&steps[i]))
		}
		for _, c := range own {
			lines = append(lines, &line{c, &steps[i]})
		}
	}
	return lines
}

func wholeStep(s *harness.StepRecord) *line {
	return &line{harness.StepCall{Step: s.Number, Host: s.Host, Place: s.Place, Text: cmp.Or(s.Expanded, s.Command), Action: harness.ActionChange}, s}
}

// test is a predicate that selects calls.
type test func(*line) bool

// The calls that several diagnoses look for.
var (
	restores      = runs("snapshot restore")
	addsMember    = runs("member add")
	removesMember = runs("member remove")
	starts        = does(harness.ActionStart, harness.ActionRestart)
	removes       = does(harness.ActionRemove, harness.ActionMove)
	moves         = does(harness.ActionMove, harness.ActionCopy)
	edits         = does(harness.ActionEdit)
	chowns        = does(harness.ActionChown)
	chmods        = does(harness.ActionChmod)
	queries       = does(harness.ActionQuery)
)

func anything(*line) bool { return true }

func failed(l *line) bool {
	return l.step.Outcome == harness.StepFailed || l.step.Outcome == harness.StepIgnored
}

// failedItsLine matches a failure that may have made a script give up.
func failedItsLine(l *line) bool { return failed(l) && !l.step.Tolerated }

func changes(l *line) bool {
	return l.Writes != nil || !does(harness.ActionIdle, harness.ActionExit, harness.ActionRead, harness.ActionQuery)(l)
}

func stops(l *line) bool {
	return l.Action == harness.ActionStop || (l.Action == harness.ActionDisable && has("--now")(l))
}

// triesEdit matches a call that writes to a file, or a sed that may have been meant to but lacks -i.
func triesEdit(l *line) bool {
	return edits(l) || l.Writes != nil || (l.Program == "sed" && !has("-n")(l))
}

func does(actions ...harness.CallAction) test {
	return func(l *line) bool { return slices.Contains(actions, l.Action) }
}

func runs(subcommands ...string) test {
	return func(l *line) bool { return slices.Contains(subcommands, l.Subcommand) && changes(l) }
}

// has matches a call with one of these arguments.
func has(args ...string) test {
	return func(l *line) bool {
		return slices.ContainsFunc(l.Args, func(arg string) bool { return slices.Contains(args, arg) })
	}
}

// mentions matches a call that has a text in an argument, in its here-document or in the name of a file that it writes.
func mentions(text string) test {
	return func(l *line) bool { return text != "" && strings.Contains(l.data(), text) }
}

// naming matches a call that has a setting as a flag, a key or a variable.
func naming(name string) test {
	return func(l *line) bool { return namesSetting(l.data(), name) }
}

func all(tests ...test) test {
	return func(l *line) bool { return !slices.ContainsFunc(tests, func(t test) bool { return !t(l) }) }
}

func either(tests ...test) test {
	return func(l *line) bool { return slices.ContainsFunc(tests, func(t test) bool { return t(l) }) }
}

func not(t test) test { return func(l *line) bool { return !t(l) } }

func (l *line) data() string {
	return strings.Join(slices.Concat(l.Args, l.Writes, []string{l.Input}), "\n")
}

// namesSetting reports whether a text has a setting in any spelling, such as data-dir in ETCD_DATA_DIR.
func namesSetting(text, name string) bool {
	spelling := strings.NewReplacer("_", "-")
	name = strings.ToLower(spelling.Replace(name))
	words := strings.FieldsFunc(strings.ToLower(spelling.Replace(text)), func(r rune) bool { return r != '-' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return slices.ContainsFunc(words, func(word string) bool { return word == name || strings.HasSuffix(word, "-"+name) })
}

// flag returns the value of a flag, or "". The line may be nil.
func (l *line) flag(name string) string {
	if l == nil {
		return ""
	}
	for i, arg := range l.Args {
		if value, ok := strings.CutPrefix(arg, name+"="); ok {
			return value
		}
		if arg == name && i+1 < len(l.Args) {
			return l.Args[i+1]
		}
	}
	return ""
}

// target returns the destination of a move or a copy, and "" for any other call.
func (l *line) target() string {
	if !moves(l) || len(l.Operands) < 2 {
		return ""
	}
	return l.Operands[len(l.Operands)-1]
}

// inside reports whether file equals dir or is under dir.
func inside(file, dir string) bool { return dir != "" && strings.HasPrefix(file+"/", dir+"/") }

// fills matches a move or a copy into a directory.
func fills(dir string) test { return func(l *line) bool { return inside(l.target(), dir) } }

// empties matches a call that removes a directory or something in it, or moves that away.
func empties(dir string) test {
	return func(l *line) bool {
		return removes(l) && slices.ContainsFunc(l.Operands, func(file string) bool { return file != l.target() && inside(file, dir) })
	}
}

// lastOf tries the tests in order, and returns the last line that matches the first successful test. It returns nil if none
// matches.
func lastOf(lines []*line, tests ...test) *line {
	for _, t := range tests {
		if l := last(lines, t); l != nil {
			return *l
		}
	}
	return nil
}

// firstOf returns the first line that matches a test, or nil.
func firstOf(lines []*line, t test) *line {
	if l := lists.Find(lines, t); l != nil {
		return *l
	}
	return nil
}
