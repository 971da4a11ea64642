package harness

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// workflowCommands matches the commands that a CI runner would obey if our output stands in its log. GitHub's runner reads
// `::name …::` at the beginning of a line, after white space, and `##[name …]` anywhere in a line (ActionCommand.cs in
// actions/runner). A folded text may begin a line with any of its words. Azure Pipelines and TeamCity have a word between
// ## and [.
var workflowCommands = lazyregexp.New(`(^|[\s\p{Z}])(::[A-Za-z])|(##\w*)(\[)`)

// Printable returns untrusted text in a form that is safe to display. It escapes unprintable characters, such as terminal
// control sequences, which could disguise the text. Line breaks and tabs are kept. A backslash is inserted into anything that a
// CI runner would interpret as a command.
func Printable(text string) string {
	text = withoutWorkflowCommands(text)
	if !strings.ContainsFunc(text, func(r rune) bool { return (r < ' ' && r != '\n') || r > '~' }) { // only for speed
		return text
	}

	plain := func(r rune) bool {
		return r == '\n' || r == '\t' || unicode.IsGraphic(r) || unicode.Is(unicode.Join_Control, r) // joiners occur in Persian words and emoji
	}
	var b strings.Builder
	for _, r := range strings.TrimSuffix(strings.ReplaceAll(text, "\r\n", "\n"), "\r") {
		if plain(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return b.String()
}

// withoutWorkflowCommands tries the pattern only on the lines that can match, which is much faster for a script.
func withoutWorkflowCommands(text string) string {
	mayMatch := func(text string) bool { return strings.Contains(text, "::") || strings.Contains(text, "##") }
	if !mayMatch(text) {
		return text
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		if mayMatch(line) {
			line = workflowCommands.ReplaceAllString(line, `$1$3\$2$4`)
		}
		b.WriteString(line)
	}
	return b.String()
}
