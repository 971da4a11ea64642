package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	echoedCommand = lazyregexp.New(`^\++ `)
	// echoedAssignment captures the text before the value.
	echoedAssignment = lazyregexp.New(`^(\++ ` + beforeValue + `).?`)
)

// echoFilter masks the assignments that `set -x` prints, because the output does not show whether they come from a sourced file.
type echoFilter struct {
	inValue bool // a quoted value has begun on an earlier line
}

// withoutEchoedValues applies an echoFilter to a whole text.
func withoutEchoedValues(output string) string {
	if !strings.Contains(output, "+ ") {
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
	togglesQuote := strings.Count(strings.ReplaceAll(text, `'\''`, ""), "'")%2 == 1
	if f.inValue && !echoedCommand.MatchString(text) {
		f.inValue = !togglesQuote
		return mask + lineBreak
	}

	f.inValue = false
	match := echoedAssignment.FindStringSubmatch(text)
	if match == nil {
		return line
	}
	// dash prints the assignments for one command on that command's line, and quotes nothing.
	if _, command, _ := strings.Cut(text, " "); !togglesQuote && WithoutValues(command) == command {
		return line
	}
	f.inValue = togglesQuote && strings.Contains(match[0], "'")
	return strings.ReplaceAll(match[1], "'", "") + mask + lineBreak
}
