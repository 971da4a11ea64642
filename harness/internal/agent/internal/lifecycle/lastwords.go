//go:build linux

package lifecycle

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxWords is the maximum length of an exit reason, in characters.
const maxWords = 300

// LastWords finds the reason for etcd's exit in its output. That is the first fatal line or panic; or else the last warning
// with an error; or else the first line that is not JSON, such as the complaint about an unknown flag.
type LastWords struct{ fatal, warning, plain []byte }

// Add reads the next line of the output.
func (w *LastWords) Add(line []byte) {
	switch {
	case w.fatal != nil, len(bytes.TrimSpace(line)) == 0:
	case begins(line, `{"level":"fatal"`, `{"level":"panic"`, "panic: ", "fatal error: "):
		w.fatal = bytes.Clone(line)
	case begins(line, `{"level":"error"`, `{"level":"warn"`) && bytes.Contains(line, []byte(`"error":`)):
		w.warning = append(w.warning[:0], line...)
	case w.plain == nil && line[0] != '{':
		w.plain = bytes.Clone(line)
	}
}

func begins(line []byte, with ...string) bool {
	return slices.ContainsFunc(with, func(prefix string) bool { return bytes.HasPrefix(line, []byte(prefix)) })
}

func (w *LastWords) String() string {
	for _, line := range [][]byte{w.fatal, w.warning, w.plain} {
		if line == nil {
			continue
		}
		text := strings.TrimSpace(string(line))
		var entry struct {
			Text  string `json:"msg"`
			Error string `json:"error"`
			Panic any    `json:"panic"`
			Stack string `json:"stacktrace"`
		}
		if json.Unmarshal(line, &entry) == nil {
			text = strings.Trim(entry.Text+": "+entry.Error, ": ")
		}
		if entry.Panic != nil { // etcd recovered from the panic, and its message is only "execute job failed" (pkg/schedule)
			text = fmt.Sprintf("%s: %v%s", text, entry.Panic, placeOfPanic(entry.Stack))
		}
		return words.ClipMiddle(text, maxWords)
	}
	return ""
}

// placeOfPanic returns ", in" and the function that panicked, or "" if zap's stack trace does not show it.
func placeOfPanic(stack string) string {
	_, below, _ := strings.Cut(stack, "runtime.gopanic\n")
	for line := range strings.Lines(below) {
		if !strings.HasPrefix(line, "\t") && !strings.HasPrefix(line, "runtime.") {
			return ", in " + path.Base(strings.TrimSpace(line))
		}
	}
	return ""
}
