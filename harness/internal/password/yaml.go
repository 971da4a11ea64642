package password

import (
	"cmp"
	"slices"
	"strings"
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
		hasValue := slices.ContainsFunc(strings.Fields(header), func(word string) bool { return !strings.ContainsAny(word[:1], "|>!&") })
		if !isKey || hasValue || strings.HasPrefix(key, "#") || f.meanings.of(name) == (meaning{}) {
			continue
		}

		isBlock := strings.ContainsAny(header, "|>")
		value := f.indentedLines(end, len(line)-len(entry), isBlock)
		if value.end > value.start && (isBlock || !isCollection(f.value(value))) {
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

// isCollection reports whether a value of YAML, which is not empty, begins like a mapping or a list.
func isCollection(value string) bool {
	first, _, _ := strings.Cut(value, "\n")
	if quote := first[:1]; quote == `"` || quote == "'" {
		_, after, _ := strings.Cut(first[1:], quote)
		return strings.HasPrefix(strings.TrimSpace(after), ":")
	}
	first, _, _ = strings.Cut(strings.TrimSpace(first)+" ", " #")
	return strings.ContainsAny(first[:1], "{[") || strings.HasPrefix(first, "- ") || strings.Contains(first+" ", ": ")
}
