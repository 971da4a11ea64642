package render

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// The widths of labels in text, with the space after them.
const (
	factWidth    = 12 // at least
	findingWidth = 13
)

// text renders a result as plain text.
func (s Style) text(r sections.Result) string {
	blocks := []string{s.header(r)}
	indent := 2
	if r.Title == "" {
		blocks = nil
		indent = 0
	}
	for _, section := range r.Sections {
		blocks = append(blocks, s.section(section, indent))
	}
	return joinBlocks(blocks)
}

// answerLast writes the sections before the header, because a terminal and a CI log show the end of the output.
func (s Style) answerLast(r sections.Result) string {
	return joinBlocks([]string{s.section(sections.Section{Sections: r.Sections}, 2), s.header(r)})
}

// joinBlocks puts an empty line between the blocks that are not empty. Each block ends with a line break.
func joinBlocks(blocks []string) string {
	return strings.Join(slices.DeleteFunc(blocks, func(block string) bool { return block == "" }), "\n")
}

func (s Style) header(r sections.Result) string {
	verdict := s.verdictWord(r)
	title := strings.TrimSpace(r.Title + " " + r.Setting)
	line := verdict + "  " + title + "\n" // wrapped only for a terminal, because programs look for this line
	if s.Width > 0 {
		line = s.hang(verdict, visible(verdict)+2, title)
	}
	var text strings.Builder
	text.WriteString(s.paragraph(0, r.Sentence))
	if c := r.Cause; c != nil {
		text.WriteString(s.observation(c.Line.Name, c.Line) + s.headerFact("to do", c.Remedy) + "\n")
	}
	text.WriteString(line)
	for i, o := range r.Observations {
		if i > 0 && r.Observations[i-1].Name == o.Name {
			text.WriteString(s.observation("", o))
		} else {
			text.WriteString(s.observation(o.Name, o))
		}
	}
	return text.String() + s.headerFact("other etcd", r.OtherEtcd) + s.headerFact("because", r.Because) + s.headerFact("also", r.Others) +
		s.headerFact("hazards", r.Hazards) + s.headerFact("never ran", r.NeverRan) + s.headerFact("assumed", r.Assumed) + s.headerFact("not varied", r.NotVaried) + s.headerFact("but", r.But)
}

func (s Style) verdictWord(r sections.Result) string {
	return s.paint(bold, s.colour(r.Tone, strings.ToUpper(r.Verdict)))
}

// observation returns an observation beside a label. The lines of its diff are not wrapped.
func (s Style) observation(label string, o sections.Observation) string {
	var text strings.Builder
	text.WriteString(s.headerFact(label, strings.TrimSpace(o.Head()+"\n"+o.Result)))
	for _, line := range o.Diff {
		colour := green
		if strings.HasPrefix(line, "-") {
			colour = red
		}
		text.WriteString(padded("", 2+factWidth) + s.paint(colour, line) + "\n")
	}
	return text.String() + s.headerFact("", o.More)
}

func (s Style) headerFact(name, value string) string {
	if value == "" {
		return ""
	}
	return s.hang("  "+name, 2+factWidth, value)
}

func (s Style) section(section sections.Section, indent int) string {
	if section.Empty() {
		return ""
	}
	heading := ""
	if section.Title != "" {
		heading = s.paragraph(indent, s.paint(bold, lowered(section.Title))+s.paint(dim, prefixed(": ", section.Tag)))
		indent += 2
	}
	var blocks []string
	for _, text := range section.Paragraphs {
		blocks = append(blocks, s.paragraph(indent, text))
	}
	var list strings.Builder
	for _, item := range section.List {
		list.WriteString(s.hang(padded("", indent)+"-", indent+2, item))
	}
	blocks = append(blocks, s.table(section, indent), s.findings(section.Findings, indent), list.String(), s.facts(section, indent), s.paragraph(indent, section.Note))
	for _, inner := range section.Sections {
		blocks = append(blocks, s.section(inner, indent))
	}
	return heading + s.paragraph(indent, s.paint(dim, section.About)) + joinBlocks(blocks)
}

func (s Style) paragraph(indent int, text string) string {
	if text == "" {
		return ""
	}
	return s.hang("", indent, text)
}

func (s Style) findings(findings []sections.Finding, indent int) (text string) {
	column := indent + findingWidth
	for _, f := range findings {
		text += s.hang(padded("", indent)+s.colour(f.Tone, f.Word), column, s.paint(bold, f.Name())+": "+f.Detail)
		for _, op := range f.Offending {
			text += s.hang(padded("", column)+"-", column+2, op)
		}
		text += s.paragraph(column, prefixed("to do: ", f.Todo))
	}
	return text
}

// facts returns all named values of a section, lined up in one column.
func (s Style) facts(section sections.Section, indent int) (text string) {
	folded := foldedFacts(section)
	column := indent + factWidth
	for _, f := range slices.Concat(folded, section.Verbatim) {
		column = max(column, indent+visible(f.Name)+2)
	}
	for _, f := range folded {
		label := padded("", indent) + f.Name
		if slices.Contains(section.Warnings, f) {
			label = s.paint(yellow, label)
		}
		text += s.hang(label, column, f.Value)
	}
	for _, f := range section.Verbatim {
		text += padded(padded("", indent)+f.Name, column) + f.Value + "\n"
	}
	return text
}

// foldedFacts returns the measurements, warnings and facts of a section, which text and Markdown show alike.
func foldedFacts(section sections.Section) []sections.Fact {
	figures := lists.Map(section.Figures, func(f sections.Figure) sections.Fact { return sections.Fact{Name: lowered(f.Name), Value: f.Line()} })
	return slices.Concat(figures, section.Warnings, section.Facts)
}

// lowered returns a name with its first letter in lower case. "API outage" and "RTO" stay as they are.
func lowered(name string) string {
	if strings.HasPrefix(name, "API") || strings.HasPrefix(name, "RTO") {
		return name
	}
	_, first := utf8.DecodeRuneInString(name)
	return strings.ToLower(name[:first]) + name[first:]
}

// prefixed returns a text after a prefix, or "" if there is no text.
func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}
