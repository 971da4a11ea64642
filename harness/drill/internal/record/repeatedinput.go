package record

import (
	"fmt"
	"slices"
	"strings"
)

// minRepeated is the fewest lines that are worth a reference to another step.
const minRepeated = 10

// lastInput shortens the transcript of a runbook that sends the same functions with each command.
type lastInput struct {
	step  int
	lines []string
}

// shorten replaces the long passages of an input that the last input which was shown in full has at the same lines.
func (l *lastInput) shorten(step int, input string) string {
	lines := slices.Collect(strings.Lines(input))
	var short strings.Builder
	for at := 0; at < len(lines); {
		end := at
		for end < min(len(lines), len(l.lines)) && lines[end] == l.lines[end] {
			end++
		}
		if end-at < minRepeated {
			short.WriteString(lines[at])
			at++
			continue
		}
		fmt.Fprintf(&short, "(lines %d to %d are the same as in step %d)\n", at+1, end, l.step)
		at = end
	}

	if len(lines) >= minRepeated && short.String() == input {
		*l = lastInput{step: step, lines: lines}
	}
	return short.String()
}
