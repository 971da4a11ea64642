package render

import (
	"cmp"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// Width is the maximum width of text, in columns, when the output is not a terminal.
const Width = 100

// Style describes the reader's terminal. The zero Style is plain text, for files and pipes.
type Style struct {
	Color bool // ANSI colours
	Width int  // of the terminal, in columns; 0: there is none
	Brief bool // Summary fits a screen: it has no tables, and counts the findings that passed
}

func (s Style) width() int { return cmp.Or(s.Width, Width) }

// The colours, as parameters of the ANSI sequence that selects them.
const (
	bold   = "1"
	dim    = "2"
	red    = "31"
	green  = "32"
	yellow = "33"
)

func (s Style) paint(color, text string) string {
	if !s.Color || text == "" {
		return text
	}
	return "\x1b[" + color + "m" + text + "\x1b[0m"
}

// colour paints a word by the name of a verdict. A word that needs attention is in capitals, so that it stands out without
// colours too.
func (s Style) colour(verdict, word string) string {
	switch verdict {
	case harness.Held.String():
		return s.paint(green, word)
	case harness.Violated.String(), sections.Broke:
		return s.paint(red, strings.ToUpper(word))
	}
	return s.paint(yellow, strings.ToUpper(word))
}

// fold breaks text into lines of at most width columns, at spaces; its own line
// breaks stay. A word that is longer has a line of its own.
func fold(text string, width int) []string {
	var lines []string
	for paragraph := range strings.SplitSeq(strings.TrimRight(text, "\n"), "\n") {
		line := ""
		for word := range strings.FieldsSeq(paragraph) {
			switch {
			case line == "":
				line = word
			case visible(line)+1+visible(word) <= width:
				line += " " + word
			default:
				lines = append(lines, line)
				line = word
			}
		}
		lines = append(lines, line)
	}
	return lines
}

// narrowest is the minimum width of wrapped text, in columns.
const narrowest = 30

// visible counts the columns that a text needs on a terminal: wide letters need two, and colours none.
func visible(text string) int { return displaywidth.Options{ControlSequences: true}.String(text) }

// hang returns a label followed by text, wrapped with a hanging indent. On a narrow terminal the text starts below the label.
func (s Style) hang(label string, indent int, text string) string {
	var b strings.Builder
	if s.Width > 0 && s.Width-indent < min(narrowest, visible(text)) {
		label = strings.TrimRight(label, " ")
		if label != "" {
			b.WriteString(label + "\n")
		}
		label = ""
		indent = 6
	}
	for _, line := range fold(text, max(s.width()-indent, narrowest)) {
		b.WriteString(strings.TrimRight(padded(label, indent)+line, " ") + "\n")
		label = ""
	}
	return b.String()
}

// padded returns a text with spaces up to a width.
func padded(text string, width int) string {
	return text + strings.Repeat(" ", max(width-visible(text), 0))
}

// indented returns a text with each line at a column, without wrapping it.
func indented(indent int, text string) string {
	var b strings.Builder
	for line := range strings.SplitSeq(strings.TrimRight(text, "\n"), "\n") {
		b.WriteString(strings.TrimRight(padded("", indent)+line, " ") + "\n")
	}
	return b.String()
}
