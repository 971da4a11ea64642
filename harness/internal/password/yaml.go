package password

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// valuesBelowKeys returns the values of YAML that begin on a line after their key, with all their lines.
func (f file) valuesBelowKeys() (found []candidate) {
	var entryName string // of the last env entry of a container
	end := 0
	for line := range strings.Lines(f.text) {
		end += len(line)
		entry := strings.TrimLeft(line, " -")
		key, header, isKey := strings.Cut(entry, ":")
		name := strings.Trim(key, `"' `)
		switch name {
		case "name":
			entryName = strings.Trim(header, "\"' \r\n")
		case "value":
			name = entryName
		}
		header, _, _ = strings.Cut(header, " #")
		hasValue := slices.ContainsFunc(strings.Fields(header), func(word string) bool { return !strings.Contains("|>!&", word[:1]) })
		if !isKey || hasValue || strings.HasPrefix(key, "#") || f.meanings.of(name) == (meaning{}) {
			continue
		}

		indent := len(line) - len(entry)
		value := f.indentedLines(end, indent, strings.ContainsAny(header, "|>"))
		if value.end > value.start && isScalarEntry(strings.Repeat(" ", indent)+entry+f.text[end:value.end]) {
			found = append(found, candidate{span: value, name: name, nameStart: end - len(entry)})
		}
	}
	return found
}

// indentedLines returns the text from an offset on that has more than a given indent, without the blanks around it. Only a block
// has no comments.
func (f file) indentedLines(at, indent int, isBlock bool) (s span) {
	for line := range strings.Lines(f.text[at:]) {
		text := strings.TrimSpace(line)
		start := at + strings.Index(line, text)
		switch {
		case text == "", text[0] == '#' && !isBlock:
		case start-at <= indent:
			return s
		default:
			s.start = cmp.Or(s.start, start)
			s.end = start + len(text)
		}
		at += len(line)
	}
	return s
}

// isScalarEntry reports whether a text is a key of YAML whose value is neither a mapping nor a list.
func isScalarEntry(text string) bool {
	var entry map[string]yaml.Node
	if yaml.Unmarshal([]byte(text), &entry) != nil {
		return false
	}
	for _, value := range entry {
		return value.Kind == yaml.ScalarNode
	}
	return false
}
