package location

import (
	"slices"
	"strconv"
	"strings"
)

// calledFrom separates the frames of a printed Stack.
const calledFrom = ", called from "

// Frame is a line of a file.
type Frame struct {
	File string
	Line int // from 1; 0 if it is not known
}

// String returns FILE:LINE, or only the file if the line is not known.
func (f Frame) String() string {
	if f.Line == 0 {
		return f.File
	}
	return f.File + ":" + strconv.Itoa(f.Line)
}

// Stack is a location: a line, followed by the lines of its callers.
type Stack []Frame

// Parse is the inverse of Stack.String. A text without a line number, such as "step 3", becomes the File of a frame.
func Parse(place string) (s Stack) {
	if place == "" {
		return nil
	}
	for frame := range strings.SplitSeq(place, calledFrom) {
		s = append(s, parseFrame(frame))
	}
	return s
}

func parseFrame(text string) Frame {
	file, digits, _ := strings.CutLast(text, ":")
	line, _ := strconv.Atoi(digits)
	if line < 1 || strconv.Itoa(line) != digits {
		return Frame{File: text}
	}
	return Frame{File: file, Line: line}
}

// String returns the location as it is stored and shown.
func (s Stack) String() string {
	frames := make([]string, len(s))
	for i, f := range s {
		frames[i] = f.String()
	}
	return strings.Join(frames, calledFrom)
}

// Innermost returns the line itself, or the zero Frame for an empty stack.
func (s Stack) Innermost() Frame {
	if len(s) == 0 {
		return Frame{}
	}
	return s[0]
}

// Callers returns the location from which the line's function or file was called. It is empty at the top level.
func (s Stack) Callers() Stack { return s[min(1, len(s)):] }

// Format returns the location of a line without callers.
func Format(file string, line int) string { return Frame{File: file, Line: line}.String() }

// IsWithin reports whether the location is outer, or is in a function that was called from there.
func (s Stack) IsWithin(outer string) bool {
	wanted := Parse(outer)
	for ; len(wanted) > 0 && len(s) >= len(wanted); s = s.Callers() {
		if slices.Equal(s[:len(wanted)], wanted) {
			return true
		}
	}
	return false
}
