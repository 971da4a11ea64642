package location

import "strings"

// CommandIn returns the command at the frame's line, given the text of its file, and the line at which it begins. A line that ends
// in a backslash, "|", "||" or "&&" is joined with the next. It returns "" and 0 if the file has no such line.
func (f Frame) CommandIn(script string) (command string, first int) {
	var parts []string
	number := 0
	for text := range strings.Lines(script) {
		number++
		text = strings.TrimRight(text, "\r\n")
		if code := withoutComment(text); isContinued(code) {
			parts = append(parts, strings.TrimSuffix(code, `\`))
			continue
		}
		parts = append(parts, text)
		if number >= f.Line {
			break
		}
		parts = parts[:0]
	}
	if f.Line < 1 || f.Line > number {
		return "", 0
	}
	return strings.Join(parts, " "), number - len(parts) + 1
}

func isContinued(code string) bool {
	trimmed := strings.TrimSpace(code)
	opensYAMLBlock := strings.HasSuffix(trimmed, ": |")
	return strings.HasSuffix(code, `\`) || strings.HasSuffix(trimmed, "&&") || (strings.HasSuffix(trimmed, "|") && !opensYAMLBlock)
}

// withoutComment cuts a line at the first word that begins with "#" outside quotes.
func withoutComment(line string) string {
	var quote rune
	previous := ' '
	for i, r := range line {
		switch {
		case previous == '\\':
		case r == quote:
			quote = 0
		case quote != 0:
		case r == '"', r == '\'':
			quote = r
		case r == '#' && (previous == ' ' || previous == '\t'):
			return line[:i]
		}
		previous = r
	}
	return line
}
