package starter

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// lineWidth is the length above which warnings and arrays are wrapped.
const lineWidth = 130

var plainWord = lazyregexp.New(`^[\w@./:-]+$`)

// quote quotes a value for bash if necessary. Unlike words.Quote, it is also safe for unprintable characters.
func quote(value string) string {
	if plainWord.MatchString(value) {
		return value
	}
	return alwaysQuote(value)
}

// alwaysQuote quotes even a plain word. It is used in assignments, where ShellCheck would mistake a bare word such as admin for
// a forgotten command substitution.
func alwaysQuote(value string) string {
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}

// doubleQuote quotes a sentence, whose apostrophes would be hard to read in single quotes.
func doubleQuote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, `$`, `\$`, "`", "\\`").Replace(text) + `"`
}

func array(name string, items []string) string {
	if line := name + "=(" + strings.Join(items, " ") + ")"; len(line) <= lineWidth {
		return line
	}
	return name + "=(\n    " + strings.Join(items, "\n    ") + "\n)"
}

// wrap breaks a text into lines. All but the first are indented.
func wrap(text string) string {
	lines := []string{""}
	for word := range strings.FieldsSeq(text) {
		if len(lines[len(lines)-1])+len(word) >= lineWidth {
			lines = append(lines, " ")
		}
		lines[len(lines)-1] += " " + word
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}
