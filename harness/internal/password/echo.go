package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// builtinWithValues matches the start of a test, of `eval "$(cat FILE)"` and of `: "${NAME:=VALUE}"`, as `set -x` prints them.
const builtinWithValues = `(?::|eval|'\['|\[\[?|test) `

// commandWithValues matches the start of a command that only assigns or tests values.
const commandWithValues = `(?:` + beforeValue + `|` + builtinWithValues + `)`

// shellOptions matches a command that sets a shell's options, up to the letter of one.
const shellOptions = `(?:^|[^\w.])(?:set|sh|bash|dash)(?: +[-+]\w*o +\w+| +[-+]\w+)* +-[a-zA-Z]*`

const printProgram = `(?:echo|printf)`

var (
	hasValues = lazyregexp.New(`^` + commandWithValues)
	// testsFile matches the test of one file, whose path stays visible.
	testsFile = lazyregexp.New(`^(?:'\['|\[\[?|test) (?:'?!'? )?-[bcdefhLprsSwx] \S+(?: '?\]\]?'?)?$`)
	// echoedValue matches the text before the first value, whatever follows the plus sign in PS4. `: "${NAME:=VALUE}"` prints no name.
	echoedValue = lazyregexp.New(`^\+.*?(?:[^\w-]` + assignmentStart + `| : )`)
	// beforeProgram captures what follows the unquoted assignments at the start of a command.
	beforeProgram = lazyregexp.New(`^(?:\w+=[^\s']* )+(.+)`)

	startsTrace   = lazyregexp.New(shellOptions + `[xv]|xtrace|-o verbose`)
	startsVerbose = lazyregexp.New(shellOptions + `v|-o verbose`)
	anyPrompt     = lazyregexp.New(`(?:^|[\s"])\++ `)

	// tracesPrint matches the trace of echo or printf after the default prompt.
	tracesPrint = lazyregexp.New(`\+ (?:(?:builtin|command|env|-\w) )*(?:\S*/)?` + printProgram + `(?: |$)`)
	// mixedTraces matches a trace that may have a second prompt. dash writes the traces of a pipeline word by word and at the same
	// time, so their words may be joined, and may continue on the next line.
	mixedTraces = lazyregexp.New(`(?:^\s*|: |")\+ .*\+ `)
	// startsWithPrint matches such a next line.
	startsWithPrint = lazyregexp.New(`^` + printProgram + ` `)
	// mayTracePrint matches echo or printf after any prompt, also if it is joined to one other word. It does not match in a string, in
	// brackets, or in an error of that program.
	mayTracePrint = lazyregexp.New(`^(?:[^"'\[]|\[[^\]]*\])*(?:\b` + printProgram + `[^:]|` + printProgram + `(?: |$))`)
)

// echoFilter masks the values that a shell echoes. That includes each assignment and each test under `set -x`, because the output
// does not show whether they come from a sourced file.
//
// dash prints a value without quotes, and so does bash in [[ ]]. Its later lines can have the same bytes as any other output, even
// as the next command. So the filter does not look for the end of a value. It restricts all the rest: see Masker.restrict.
type echoFilter struct {
	isOutput     bool // a program has printed the text, so maskPrintedValue applies
	isRestricted bool // a value has begun
	afterSetting bool // NAME= of one of the fileSettings has been printed, so their words are masked
}

// apply masks the next lines of a text.
func (f *echoFilter) apply(m *Masker, text string) string {
	mayHaveValue := strings.ContainsAny(text, "+=`:") || m.mayTrace || len(m.prompts) > 0 || m.unquoted.hasUnreadSource()
	if !mayHaveValue && !f.isRestricted && !f.afterSetting {
		return text
	}
	var masked strings.Builder
	for line := range strings.Lines(text) {
		content := strings.TrimRight(line, "\r\n")
		parts := strings.Split(m.maskQuotedSource(content), `\n`) // Ansible quotes the output of a task as JSON
		for i, part := range parts {
			plain := colour.ReplaceAllString(part, "")
			if changed := f.line(m, plain); changed != plain {
				parts[i] = changed
			}
		}
		masked.WriteString(strings.Join(parts, `\n`) + line[len(content):])
	}
	return masked.String()
}

// line masks a line without colours.
func (f *echoFilter) line(m *Masker, line string) string {
	if !f.isRestricted {
		line = f.withoutSettings(m, line)
	}
	masked, isEcho := m.maskEcho(line)
	if !isEcho && f.isOutput {
		masked, isEcho = m.maskPrintedValue(line)
	}
	if !f.isRestricted && f.mayPrintValue(m, masked) {
		masked = m.restrict(masked)
		isEcho = true
	}

	switch {
	case !f.isRestricted:
		f.isRestricted = isEcho
		return masked
	case isEcho && !hasSystemError(masked):
		return m.keepCommonWords(masked)
	}
	return m.restrict(masked)
}

// mayPrintValue reports whether a line may be the trace of the substitution in a sourced NAME=$(echo VALUE). A shell prints that
// before the trace of the assignment.
func (f *echoFilter) mayPrintValue(m *Masker, line string) bool {
	if !m.unquoted.hasSource {
		return false
	}
	hasUnread := m.unquoted.hasUnreadSource() // that file may set PS4, and turn on `set -x`
	if tracesPrint.MatchString(line) || ((m.mayTrace || hasUnread) && mixedTraces.MatchString(line)) {
		return true
	}
	mayHaveUnreadPrompt := hasUnread && (m.mayTrace || unknownPrompt.MatchString(line) || startsWithPrint.MatchString(line))
	return f.isOutput && (len(m.prompts) > 0 || mayHaveUnreadPrompt) && mayTracePrint.MatchString(line)
}

func (f *echoFilter) withoutSettings(m *Masker, line string) string {
	if f.afterSetting {
		return m.maskSettings(line)
	}
	at := m.settings.valueIn(line)
	if at < 0 {
		return line
	}
	f.afterSetting = true
	return line[:at] + m.maskSettings(line[at:])
}

// maskEcho masks the values in a line of `set -x` whose prompt is known or has a plus sign, and reports whether it is such a line.
func (m *Masker) maskEcho(line string) (masked string, isEcho bool) {
	var visible, command string
	if at := m.prompts.find(line); at >= 0 {
		command = line[at:]
		visible = line[:at] + hasValues.FindString(command)
	} else if !strings.HasPrefix(line, "+  ") { // an indented line of a diff
		_, command, _ = strings.Cut(line, " ")
		visible = echoedValue.FindString(line)
	}

	hasOnlyArguments := !hasValues.MatchString(command) && isKnownProgram(strings.Fields(command)) // as in `dd if=a`
	if visible == "" || hasOnlyArguments || testsFile.MatchString(command) {
		return line, false
	}
	if visible == line && !strings.Contains(command, "'") {
		return line, true
	}

	masked = strings.ReplaceAll(visible, "'", "") + mask
	// dash prints `NAME=VALUE program` like a value with a blank.
	if call := beforeProgram.FindStringSubmatch(command); call != nil && isKnownProgram(strings.Fields(call[1])) {
		masked += " " + m.keepProgram(call[1])
	}
	return masked, true
}
