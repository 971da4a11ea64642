package password

import (
	"slices"
	"strings"
)

// SecretLines returns the numbers of the lines that Redact would change or report as suspect, in order. text is the content
// of the file at path.
func SecretLines(path, text string) []int {
	f := newFile(path, text)
	if f.isOneSecret() && strings.TrimSpace(text) != Redacted {
		return []int{1}
	}

	var lines []int
	var found []string
	sure, _ := f.secrets()
	for _, s := range f.replaceable(sure) {
		if f.value(s) != f.replacementFor(s) {
			lines = append(lines, lineAt(text, s.start))
			found = append(found, f.value(s))
		}
	}
	lines = append(lines, f.suspectLines(found)...)
	slices.Sort(lines)
	return slices.Compact(lines)
}
