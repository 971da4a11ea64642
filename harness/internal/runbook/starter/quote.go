package starter

import "strings"

// lineWidth is the length above which warnings and arrays are wrapped.
const lineWidth = 130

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
