package render

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/clipperhouse/displaywidth"
	"github.com/dustin/go-humanize"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Width is how wide text is at most, in columns, where it does not go to a terminal.
const Width = 100

// Style says what the reader's terminal can show. The zero Style is plain text,
// right for files and pipes.
type Style struct {
	Color bool // ANSI colours
	Width int  // of the terminal, in columns; 0: there is none
	Brief bool // Summary fits a screen: it has no tables, and counts the findings that held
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

// verdict shows the verdict on a whole.
func (s Style) verdict(v harness.Verdict) string {
	return s.paint(bold, s.colour(v, strings.ToUpper(v.String())))
}

// colour shows a word by what was found. One that needs attention is in capitals, so that
// it is found without colours too.
func (s Style) colour(v harness.Verdict, word string) string {
	switch v {
	case harness.Held:
		return s.paint(green, word)
	case harness.Violated:
		return s.paint(red, strings.ToUpper(word))
	}
	return s.paint(yellow, strings.ToUpper(word))
}

// human shows milliseconds to three figures or so, as people read them.
func human(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", ms)
	case d < 100*time.Second:
		return fmt.Sprintf("%.2f s", d.Seconds())
	}
	d = d.Round(time.Second)
	return fmt.Sprintf("%d min %02d s", d/time.Minute, d%time.Minute/time.Second)
}

// limit shows a chosen duration, such as a deadline, without needless digits.
func limit(d time.Duration) string {
	if d%time.Second == 0 {
		return fmt.Sprintf("%d s", d/time.Second)
	}
	return fmt.Sprintf("%g s", d.Seconds())
}

// count is a number as people read long ones.
func count(n int64) string { return humanize.Comma(n) }

func plural(n int64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return count(n) + " " + noun + "s"
}

// capital is a word as it begins a sentence.
func capital(word string) string { return strings.ToUpper(word[:1]) + word[1:] }

// fold breaks text into lines of at most width columns, at spaces; its own line
// breaks stay. A word that is longer has a line of its own.
func fold(text string, width int) []string {
	var lines []string
	for _, paragraph := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		line := ""
		for _, word := range strings.Fields(paragraph) {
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

// narrowest is how many columns a folded text has at least.
const narrowest = 30

// hang writes text after a label that ends at column indent, folded, its
// further lines starting at that column. On a narrow terminal it is below the label.
func (s Style) hang(b *strings.Builder, label string, indent int, text string) {
	if s.Width > 0 && s.width()-indent < min(narrowest, visible(text)) {
		b.WriteString(strings.TrimRight(label, " ") + "\n")
		label, indent = "", 6
	}
	pad := strings.Repeat(" ", indent)
	for i, line := range fold(text, max(s.width()-indent, narrowest)) {
		switch {
		case i == 0:
			b.WriteString(label + strings.Repeat(" ", max(indent-visible(label), 0)) + line + "\n")
		case line == "":
			b.WriteString("\n")
		default:
			b.WriteString(pad + line + "\n")
		}
	}
}

// line writes text after a label. It is folded for a terminal only: programs look for such lines.
func (s Style) line(b *strings.Builder, label, text string) {
	if s.Width == 0 {
		b.WriteString(label + "  " + text + "\n")
		return
	}
	s.hang(b, label, visible(label)+2, text)
}

// hang is Style.hang for files.
func hang(b *strings.Builder, label string, indent int, text string) {
	Style{}.hang(b, label, indent, text)
}

// visible counts the columns that a text needs on a terminal: wide letters need two, and colours none.
func visible(text string) int { return displaywidth.Options{ControlSequences: true}.String(text) }

// indented puts every line of a text that must not be folded at a column.
func indented(b *strings.Builder, indent int, text string) {
	pad := strings.Repeat(" ", indent)
	for line := range strings.SplitSeq(strings.TrimRight(text, "\n"), "\n") {
		b.WriteString(strings.TrimRight(pad+line, " ") + "\n")
	}
}

// secondsAt is an offset, to the millisecond.
func secondsAt(ms int64) string { return fmt.Sprintf("%.3f s", float64(ms)/1000) }

func sizeCell(bytes int64) string {
	if bytes <= 0 {
		return "–"
	}
	return humanize.IBytes(uint64(bytes))
}

// onHosts says where something happened, if it is known.
func onHosts(hosts []string) string {
	if len(hosts) == 0 {
		return ""
	}
	return " on " + strings.Join(hosts, ", ")
}
