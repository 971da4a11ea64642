package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// echoedValue matches the text before the first value, whatever follows the plus sign in PS4. `: "${NAME:=VALUE}"` prints no name.
	echoedValue       = lazyregexp.New(`^\+.*?(?:[^\w-]` + assignmentStart + `| : )`)
	leadingAssignment = lazyregexp.New(`^` + beforeValue)
	// opensQuote matches if a line's last quote begins a value. dash prints an apostrophe within a word as it is.
	opensQuote = lazyregexp.New(`[ =(]'[^']*$`)
	// escapedQuote matches an apostrophe within a value, and a whole $'...', which bash prints on one line.
	escapedQuote = lazyregexp.New(`'\\''|[ =(]\$'(?:\\.|[^'\\])*'`)
)

// echoFilter masks the assignments that `set -x` prints, because the output does not show whether they come from a sourced file.
type echoFilter struct {
	inValue bool // a quoted value has begun on an earlier line
}

// withoutEchoedValues applies an echoFilter to a whole text.
func withoutEchoedValues(output string) string {
	if !strings.HasPrefix(output, "+") && !strings.Contains(output, "\n+") {
		return output
	}
	var filter echoFilter
	var masked strings.Builder
	for line := range strings.Lines(output) {
		masked.WriteString(filter.line(line))
	}
	return masked.String()
}

// line masks the next line, and keeps its line break.
func (f *echoFilter) line(line string) string {
	text := strings.TrimRight(line, "\r\n")
	lineBreak := line[len(text):]
	withoutEscapes := escapedQuote.ReplaceAllString(text, "")
	togglesQuote := strings.Count(withoutEscapes, "'")%2 == 1
	if f.inValue {
		f.inValue = !togglesQuote
		return mask + lineBreak
	}

	before := echoedValue.FindString(text)
	if _, command, _ := strings.Cut(text, " "); before == "" || (!togglesQuote && showsNoValue(command)) {
		return line
	}
	f.inValue = togglesQuote && opensQuote.MatchString(withoutEscapes)
	return strings.ReplaceAll(before, "'", "") + mask + lineBreak
}

// showsNoValue reports whether an echoed command is understood, and has nothing to mask, as `dd if=a` or `ETCDCTL_API=3 etcdctl`.
func showsNoValue(command string) bool {
	isUnderstood := leadingAssignment.MatchString(command) || isKnownProgram(strings.Fields(command))
	return isUnderstood && !strings.HasPrefix(command, ": ") && WithoutValues(command) == command
}
