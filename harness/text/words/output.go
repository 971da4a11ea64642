package words

import (
	"encoding/json"
	"path"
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
	lines := trimmedLines(printed)
	if len(lines) == 0 {
		return ""
	}
	return errorAt(lines, lastError(lines))
}

// FirstError returns the first error in a program's output, or "" if it adds nothing to ErrorIn. The last error is often only a
// summary, as in "Exiting with failure status due to previous errors".
func FirstError(printed string) string {
	lines := trimmedLines(printed)
	if len(lines) == 0 {
		return ""
	}
	last := lastError(lines)
	lastMessage := strings.TrimPrefix(errorAt(lines, last), "Error: ")
	for i, line := range lines[:last] {
		if !isError(line) && !reportsProblem(line) {
			continue
		}
		if first := errorAt(lines, i); !strings.HasSuffix(first, lastMessage) {
			return first
		}
	}
	return ""
}

// OwnError returns the first error that names a program of the command as its source, or "". It finds a failure whose status is
// lost, as in $(ls backups | head -1). A command that only prints a log or a message has no such error.
func OwnError(command, printed string) string {
	programs := strings.FieldsFunc(command, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("/|;&()`'\"", r) })
	callsEtcd := slices.Contains(programs, "etcdctl") || slices.Contains(programs, "etcdutl") // their errors have no name
	lines := trimmedLines(printed)
	for i, line := range lines {
		source, _, _ := strings.Cut(line, ": ")
		isOwn := (slices.Contains(programs, path.Base(source)) && reportsProblem(line)) || (callsEtcd && isError(line))
		if isOwn && !strings.Contains(command, line) {
			return errorAt(lines, i)
		}
	}
	return ""
}

func trimmedLines(printed string) (lines []string) {
	for line := range strings.Lines(printed) {
		line = strings.TrimSpace(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// lastError returns the index of the last error, or else of the last line.
func lastError(lines []string) int {
	at := len(lines) - 1
	for i := max(0, len(lines)-maxSearchLines); i < len(lines); i++ {
		if isError(lines[i]) || (i == len(lines)-2 && at > i && strings.HasSuffix(lines[i], ":")) {
			at = i
		}
	}
	return at
}

func errorAt(lines []string, at int) string {
	chosen := ClipMiddle(messageOf(lines[at]), maxErrorLine)
	if at+1 < len(lines) && strings.HasSuffix(chosen, ":") {
		chosen += "\n" + ClipMiddle(lines[at+1], maxErrorLine)
	}
	return chosen
}

// logEntry begins a line in the log of etcd or its tools.
const logEntry = `{"level":`

// messageOf reduces an entry of etcd's log to its message and its error. It returns any other line unchanged. Escapes stay as
// they are, because decoding could reveal a secret in text that is already masked.
func messageOf(line string) string {
	var entry map[string]json.RawMessage
	if !strings.HasPrefix(line, logEntry) || json.Unmarshal([]byte(line), &entry) != nil || entry["msg"] == nil {
		return line
	}
	var parts []string
	for _, field := range []string{"msg", "environment-variable", "path", "error"} {
		if value := string(entry[field]); value != "" {
			parts = append(parts, strings.TrimSuffix(strings.TrimPrefix(value, `"`), `"`))
		}
	}
	message := strings.Join(parts, ": ")
	const innerError = " desc = " // gRPC wraps the reason in several layers
	if _, reason, isWrapped := strings.CutLast(message, innerError); isWrapped {
		return strings.Trim(reason, `\"`)
	}
	return message
}

// problemWords occur in the error messages of common programs and of the C library.
var problemWords = strings.Fields(`can't cannot corrupt couldn't denied error failed failure fatal invalid missing no not refused
	timed unable unexpected unknown unreachable unrecognized`)

// reportsProblem reports whether a line has the usual form of an error, as in "tar: uploads: Cannot stat".
func reportsProblem(line string) bool {
	if strings.HasPrefix(line, logEntry) {
		return strings.Contains(line, `"error":`) && !strings.HasPrefix(line, logEntry+`"info"`)
	}
	all := strings.FieldsFunc(strings.ToLower(line), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(":,[]()", r) })
	has := func(these ...string) bool {
		return slices.ContainsFunc(all, func(word string) bool { return slices.Contains(these, strings.TrimRight(word, ".!")) })
	}
	isTrace := strings.HasPrefix(line, "+") // of set -x
	return strings.Contains(line, ": ") && !isTrace && has(problemWords...) && !has("warning", "info")
}

// isError reports whether a tool reports its error in this line. Usage, a trace or a summary may follow it.
func isError(line string) bool {
	rest := strings.TrimLeftFunc(line, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' })
	firstWord := strings.ToLower(strings.TrimSuffix(line, rest))
	begins := func(prefix string) bool { return strings.HasPrefix(line, prefix) }
	return slices.Contains([]string{"error", "fatal", "panic", "failed"}, firstWord) || strings.Contains(line, ": Job for ") ||
		slices.ContainsFunc([]string{"E: ", "Job for ", `{"level":"fatal"`, `{"level":"panic"`}, begins)
}
