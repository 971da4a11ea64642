package words

import (
	"slices"
	"strings"
	"unicode"
)

const (
	maxErrorLine   = 300 // characters
	maxSearchLines = 60  // at the end of an output
)

// ErrorIn returns the lines of a program's output that say what is wrong: its last error, or else its last line. A line that
// ends in a colon comes with the next.
func ErrorIn(printed string) string {
	var lines []string
	for line := range strings.Lines(printed) {
		line = strings.TrimSpace(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return ""
	}
	lines = lines[max(0, len(lines)-maxSearchLines):]
	at := len(lines) - 1
	for i, line := range lines {
		if isError(line) || (i == len(lines)-2 && at > i && strings.HasSuffix(line, ":")) {
			at = i
		}
	}
	chosen := ClipMiddle(lines[at], maxErrorLine)
	if at+1 < len(lines) && strings.HasSuffix(chosen, ":") {
		chosen += "\n" + ClipMiddle(lines[at+1], maxErrorLine)
	}
	return chosen
}

// isError reports whether a tool reports its error in this line. Usage, a trace or a summary may follow it.
func isError(line string) bool {
	rest := strings.TrimLeftFunc(line, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' })
	firstWord := strings.ToLower(strings.TrimSuffix(line, rest))
	begins := func(prefix string) bool { return strings.HasPrefix(line, prefix) }
	return slices.Contains([]string{"error", "fatal", "panic", "failed"}, firstWord) || strings.Contains(line, ": Job for ") ||
		slices.ContainsFunc([]string{"E: ", "Job for ", `{"level":"fatal"`, `{"level":"panic"`}, begins)
}
