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
	if strings.Contains(text, "::") || strings.Contains(text, "##") {
		text = workflowCommands.ReplaceAllString(text, `$1$3\$2$4`)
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
