package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// builtinWithValues matches the start of a test, of `eval "$(cat FILE)"` and of `: "${NAME:=VALUE}"`, as `set -x` prints them.
const builtinWithValues = `(?::|eval|'\['|\[\[?|test) `

// commandWithValues matches the start of a command that only assigns or tests values.
const commandWithValues = `(?:` + beforeValue + `|` + builtinWithValues + `)`

// completeTests match the echoed tests whose end is visible.
var completeTests = []string{
	`^\[ [^\[]* \]$`,
	`^\[\[ .* \]\]$`,
	`^test \d* -(?:eq|ne|[lg][te]) \d+$`,
}

var (
	hasValues = lazyregexp.New(`^` + commandWithValues)
	// testsFile matches the test of one file, whose path stays visible.
	testsFile      = lazyregexp.New(`^(?:'\['|\[\[?|test) (?:'?!'? )?-[bcdefhLprsSwx] \S+(?: '?\]\]?'?)?$`)
	isCompleteTest = lazyregexp.New(strings.Join(completeTests, "|"))
	declaration    = lazyregexp.New(`^(?:export|readonly|local) `)
	shellError     = lazyregexp.New(`^\S+: (?:line )?\d+: `)
	// echoedValue matches the text before the first value, whatever follows the plus sign in PS4. `: "${NAME:=VALUE}"` prints no name.
	echoedValue       = lazyregexp.New(`^\+.*?(?:[^\w-]` + assignmentStart + `| : )`)
	leadingAssignment = lazyregexp.New(`^` + beforeValue)
	// opensQuote matches if a line's last quote begins a value. dash prints an apostrophe within a word as it is.
	opensQuote = lazyregexp.New(`[ =(]'[^']*$`)
	// escapedQuote matches an apostrophe within a value, and a whole $'...', which bash prints on one line.
	escapedQuote = lazyregexp.New(`'\\''|[ =(]\$'(?:\\.|[^'\\])*'`)
)

// maxValueLines is the most lines that are masked as the rest of one unquoted value.
const maxValueLines = 1000

// echoFilter masks the values that `set -x` prints in assignments and tests, because the output does not show whether they come
// from a sourced file.
//
// dash prints a value without quotes, and so does bash in [[ ]]. Any such value may have more lines, so they are masked up to
// the next prompt. Other output seldom comes in between, because the shell echoes the next command before it runs it. But dash
// echoes `NAME=VALUE program` on one line. That counts as a value unless the user's files have such a command.
type echoFilter struct {
	inQuotes  bool   // a quoted value has begun on an earlier line
	linesLeft int    // an unquoted value may continue for so many lines
	prompt    string // of the last command with values. An ambiguous prompt is recognised when it repeats.
	afterBash bool   // the line before had a prompt that only bash prints
}

// apply masks the next lines of an output.
func (f *echoFilter) apply(m *Masker, output string) string {
	mayHaveEcho := strings.HasPrefix(output, "+") || strings.Contains(output, "\n+") || len(m.prompts.patterns) > 0
	if !mayHaveEcho && *f == (echoFilter{}) {
		return output
	}
	var masked strings.Builder
	for line := range strings.Lines(output) {
		text := strings.TrimRight(line, "\r\n")
		masked.WriteString(f.line(m, text) + line[len(text):])
	}
	return masked.String()
}

func (f *echoFilter) line(m *Masker, line string) string {
	withoutEscapes := escapedQuote.ReplaceAllString(line, "")
	togglesQuote := strings.Count(withoutEscapes, "'")%2 == 1
	if f.inQuotes {
		f.inQuotes = !togglesQuote
		return mask
	}
	plain := colour.ReplaceAllString(line, "")
	_, hasPrompt := m.prompts.find(plain)
	hasPrompt = hasPrompt || beginsWithPrompt(plain, f.prompt)
	if f.linesLeft > 0 && !hasPrompt && !shellError.MatchString(plain) {
		f.linesLeft--
		return mask
	}

	hasBashPrompt := hasPrompt && strings.HasPrefix(plain, "++") && !m.prompts.hasTwoPluses
	isBash := hasBashPrompt || f.afterBash
	*f = echoFilter{prompt: f.prompt, afterBash: hasBashPrompt}
	e, ok := m.echoIn(plain)
	if !ok {
		return line
	}

	// An output is masked again when the drill ends. A value whose first line is the mask itself cannot be told from that.
	isMasked := plain == e.masked()
	if (hasPrompt || e.isAssignedAlone) && !isMasked && e.mayContinue(isBash) {
		f.linesLeft = maxValueLines
	}
	f.prompt = e.prompt
	mayBeValue := togglesQuote || (leadingAssignment.MatchString(e.command) && !e.runsProgram)
	if e.isEmpty() || (!mayBeValue && showsNoValue(m.replace(e.command))) {
		return line
	}
	f.inQuotes = togglesQuote && opensQuote.MatchString(withoutEscapes)
	return e.masked()
}

// beginsWithPrompt reports whether a line has a prompt that was printed before. bash repeats its first character in a sourced file.
func beginsWithPrompt(line, prompt string) bool {
	if prompt == "" || !strings.HasPrefix(line, prompt[:1]) {
		return false
	}
	return strings.HasPrefix(strings.TrimLeft(line, prompt[:1]), strings.TrimLeft(prompt, prompt[:1]))
}

// echoedCommand is a line of `set -x` that may have values.
type echoedCommand struct {
	visible string // the line up to its first value
	prompt  string // "" if it matches no known one
	command string // the line without its prompt

	// These come from the user's files.
	runsProgram     bool // the assignment is for a program on this line
	isAssignedAlone bool // the variable is assigned without a program, and its value may have a blank
}

func (m *Masker) echoIn(line string) (e echoedCommand, ok bool) {
	at, _ := m.prompts.find(line)
	if at < 0 {
		e.visible = echoedValue.FindString(line)
		_, e.command, _ = strings.Cut(line, " ")
	} else {
		e.prompt = line[:at]
		e.command = line[at:]
		e.visible = e.prompt + hasValues.FindString(e.command)
	}

	variable, _, _ := strings.Cut(e.command, "=")
	e.runsProgram = m.forms.runsProgram(variable, e.command)
	e.isAssignedAlone = m.forms.mayHaveBlank[variable] && !e.runsProgram
	return e, e.visible != "" && !testsFile.MatchString(e.command)
}

// isEmpty reports whether the command is an assignment that has no value on this line.
func (e echoedCommand) isEmpty() bool {
	return e.command != "" && leadingAssignment.FindString(e.command) == e.command && !strings.Contains(e.command, "'")
}

// masked returns the line without its values.
func (e echoedCommand) masked() string {
	return strings.ReplaceAll(e.visible, "'", "") + mask
}

// mayContinue reports whether the next line may be an unquoted part of the command's last value.
func (e echoedCommand) mayContinue(isBash bool) bool {
	switch {
	case isCompleteTest.MatchString(e.command):
		return false
	case strings.HasPrefix(e.command, "[["):
		return true
	case isBash, strings.HasPrefix(e.command, "'['"), e.runsProgram:
		return false
	}
	return hasValues.MatchString(e.command) || declaration.MatchString(e.command)
}

// showsNoValue reports whether an echoed command is understood, and has nothing to mask, as `dd if=a` or `ETCDCTL_API=3 etcdctl`.
func showsNoValue(command string) bool {
	isUnderstood := leadingAssignment.MatchString(command) || (isKnownProgram(strings.Fields(command)) && !hasValues.MatchString(command))
	return isUnderstood && WithoutValues(command) == command
}
