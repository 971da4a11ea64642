package page

import (
	"slices"
	"strings"
	"time"
)

// line is one line of a code block.
type line struct {
	number  int    // the line number in the Markdown file
	text    string // the text without its prompt; just a newline if the line does not run
	comment string // the line's text if it is a comment, even in a block with prompts
	prompt  prompt
	mark    mark
	pause   time.Duration // how long to wait before running the line

	standsIn bool // text comes from a `run:` annotation
}

func (l line) isCommand() bool { return isCommand(l.text) }

func isCommand(text string) bool {
	text = strings.TrimSpace(text)
	return text != "" && text[0] != '#'
}

func textOf(lines []line) string {
	var text strings.Builder
	for _, l := range lines {
		text.WriteString(l.text)
	}
	return text.String()
}

// commandsOf returns the lines of a block after removing prompts and applying annotations. It records the lines that do not run
// in p.Omitted.
func (p *Page) commandsOf(b block) []line {
	lines, output := cutPrompts(b)
	switch {
	case b.marks.whole.skip:
		p.omit(b.line, "skipped by an annotation", b.text)
	case b.prose:
		p.omit(b.line, "a step in prose, replaced by the command in its annotation", b.text)
	case !slices.ContainsFunc(lines, line.isCommand):
		p.leaveOut(b, "no commands, only output or comments")
	case output.Line != 0:
		p.omit(output.Line, output.Reason, output.Text)
	}
	for i, written := range slices.Collect(strings.Lines(b.text)) {
		l := &lines[i]
		if !isCommand(written) && !l.isCommand() {
			l.comment = strings.TrimSpace(written)
		}
		l.mark = b.marks.at(i + 1)
		l.standsIn = b.prose || l.mark.run != ""
		switch isFirst := l.mark.first == i+1; {
		case l.mark.skip:
			if isFirst {
				p.omit(l.number, "skipped by an annotation", l.text)
			}
			l.mark.root = l.mark.root || becomesRoot(l.text)
			l.text = "\n"
		case l.mark.run != "" && isFirst:
			p.omit(l.number, "replaced by the command in its annotation", l.text)
			l.text = l.mark.run + "\n"
		case l.mark.run != "":
			l.text = "\n"
		}
	}
	return lines
}
