package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// builtinWithValues matches the start of a test, and of `: "${NAME:=VALUE}"`, as `set -x` prints them.
const builtinWithValues = `(?::|'\['|\[\[?|test) `

// commandWithValues matches the start of a command that only assigns or tests values.
const commandWithValues = `(?:` + beforeValue + `|` + builtinWithValues + `)`

var (
	hasValues = lazyregexp.New(`^` + commandWithValues)
	// testsFile matches the test of one file, whose path stays visible.
	testsFile  = lazyregexp.New(`^(?:'\['|\[\[?|test) (?:'?!'? )?-[bcdefhLprsSwx] \S+(?: '?\]\]?'?)?$`)
	wholeTest  = lazyregexp.New(`^'?\[.* '?\]\]?'?$`)
	shellError = lazyregexp.New(`^\S+: (?:line )?\d+: `)
	// echoedValue matches the text before the first value, whatever follows the plus sign in PS4. `: "${NAME:=VALUE}"` prints no name.
	echoedValue       = lazyregexp.New(`^\+.*?(?:[^\w-]` + assignmentStart + `| : )`)
	leadingAssignment = lazyregexp.New(`^` + beforeValue)
	valueKey          = lazyregexp.New(`(\w+)\+?=$|(:|\[\[?|test) $`)
	// opensQuote matches if a line's last quote begins a value. dash prints an apostrophe within a word as it is.
	opensQuote = lazyregexp.New(`[ =(]'[^']*$`)
	// escapedQuote matches an apostrophe within a value, and a whole $'...', which bash prints on one line.
	escapedQuote = lazyregexp.New(`'\\''|[ =(]\$'(?:\\.|[^'\\])*'`)
)

// echoFilter masks the values that `set -x` prints in assignments and tests, because the output does not show whether they come
// from a sourced file.
type echoFilter struct {
	inQuotes  bool // a quoted value has begun on an earlier line
	linesLeft int  // an unquoted value may continue for so many lines, or until the next prompt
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
	if f.linesLeft > 0 && !hasPrompt && !shellError.MatchString(plain) {
		f.linesLeft--
		return mask
	}

	*f = echoFilter{}
	e, ok := m.echoIn(plain)
	breaks, isUnquoted := m.unquoted[e.key]
	if !ok || (!togglesQuote && !isUnquoted && showsNoValue(m.replace(e.command))) {
		return line
	}
	f.inQuotes = togglesQuote && opensQuote.MatchString(withoutEscapes)
	readsNothing := breaks == maxLineBreaks && strings.HasSuffix(plain, e.key+"=")
	if hasPrompt && !f.inQuotes && !readsNothing && !wholeTest.MatchString(e.command) && !m.isQuotedByBash(plain, e.command) {
		f.linesLeft = breaks
	}
	return strings.ReplaceAll(e.visible, "'", "") + mask
}

// isQuotedByBash reports whether a line break in a command's values would be within quotes. Only bash repeats the plus sign.
func (m *Masker) isQuotedByBash(line, command string) bool {
	return strings.HasPrefix(line, "++") && !m.prompts.hasTwoPluses && !strings.HasPrefix(command, "[[")
}

// echoedCommand is a line of `set -x` that may have values.
type echoedCommand struct {
	visible string // the line up to its first value
	command string // the line without its prompt
	key     string // of its first value in unquotedValues
}

func (m *Masker) echoIn(line string) (e echoedCommand, ok bool) {
	if at, _ := m.prompts.find(line); at >= 0 {
		e.command = line[at:]
		start := hasValues.FindString(e.command)
		return echoedCommand{visible: line[:at] + start, command: e.command, key: keyOf(start)}, !testsFile.MatchString(e.command)
	}
	e.visible = echoedValue.FindString(line)
	e.key = keyOf(e.visible)
	_, e.command, _ = strings.Cut(line, " ")
	return e, e.visible != ""
}

// keyOf returns the variable or the builtin at the end of the text before a value.
func keyOf(text string) string {
	key := valueKey.FindStringSubmatch(text)
	if key == nil {
		return ""
	}
	return key[1] + key[2]
}

// showsNoValue reports whether an echoed command is understood, and has nothing to mask, as `dd if=a` or `ETCDCTL_API=3 etcdctl`.
func showsNoValue(command string) bool {
	isUnderstood := leadingAssignment.MatchString(command) || (isKnownProgram(strings.Fields(command)) && !hasValues.MatchString(command))
	return isUnderstood && WithoutValues(command) == command
}
