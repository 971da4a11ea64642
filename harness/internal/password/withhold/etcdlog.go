package withhold

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// jsonString matches a JSON string, together with the preceding key, if any.
var jsonString = lazyregexp.New(`("[\w -]+":)?("(?:[^"\\]|\\.)*")(:?)`)

// logDuration matches a value such as "104.25ms".
var logDuration = lazyregexp.New(`^\d{1,3}(\.\d+)?[nµm]?s$`)

// constantFields are the fields of an entry that etcd's logger fills from etcd's own code. The others can quote a request, as
// "request" does in the warning "apply request took too long".
var constantFields = []string{`"level":`, `"ts":`, `"logger":`, `"caller":`, `"msg":`, `"stacktrace":`}

// ownLine matches a line that etcd itself has logged: an entry in JSON, in zap's console format or in the two formats of etcd 3.4,
// or a line of Go's stack dump. The log also has the output of etcd's start script.
var ownLine = lazyregexp.New(`^(?:\{"level":"\w+","ts":|[\dT:.+Z-]{20,}\t(?:debug|info|warn|error|panic|fatal)\t\S+\s|` +
	`[\d-]{10} [\d:.]{15} [A-Z] \| |raft\d{4}/\d\d/|` +
	`\[signal SIG|goroutine \d+ |created by \S+\.|\t\S+\.(?:go|s):\d|[\w./%-]+\.\S+\([^=]*\)\s*$)`)

// EtcdLog is like Text, for etcd's log. A JSON entry stays valid JSON, and keeps its message and field names. Without a user's
// data, etcd's own lines stay as they are, unless they quote its environment, its arguments or its settings.
func (f *Filter) EtcdLog(log string) string {
	if f == nil {
		return log
	}

	var out strings.Builder
	for line := range strings.Lines(log) {
		switch {
		case f.strict == nil && !quotesInput(line) && ownLine.MatchString(line):
			out.WriteString(line)
		case strings.HasPrefix(line, `{"level":`) && json.Valid([]byte(line)):
			out.WriteString(jsonString.ReplaceAllStringFunc(line, f.logField))
		default:
			out.WriteString(f.Text(line))
		}
	}
	return out.String()
}

func quotesInput(line string) bool {
	return strings.Contains(line, "environment variable") || strings.Contains(line, `"args":`) || strings.Contains(line, "starting an etcd server")
}

// logField filters a match of jsonString.
func (f *Filter) logField(field string) string {
	parts := jsonString.FindStringSubmatch(field)
	key := parts[1]
	isKey := parts[3] != "" // a key whose value is a number, a list or an object
	if isKey || slices.Contains(constantFields, key) {
		return field
	}

	var value string
	_ = json.Unmarshal([]byte(parts[2]), &value) // the entry is valid JSON
	if logDuration.MatchString(value) {
		return field
	}
	return key + strconv.Quote(f.Text(value))
}
