package manualpage

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
)

// Section is a heading of a page, with the text and the subsections below it. The section of a page's title is the whole page.
type Section struct {
	Page    Page
	Heading string

	level  int
	anchor string // unique within the page
	// These are offsets in the page's Markdown. The section's own text ends where its first subsection begins.
	start, ownEnd, end int
}

// Sections returns a section for each heading, in the order of the page.
func (p Page) Sections() []Section {
	r := renderer{page: p, source: []byte(p.Markdown)}
	var sections []Section
	uses := map[string]int{}
	for n := goldmark.DefaultParser().Parse(text.NewReader(r.source)).FirstChild(); n != nil; n = n.NextSibling() {
		heading, ok := n.(*ast.Heading)
		if !ok || heading.Lines().Len() == 0 {
			continue
		}
		start := strings.LastIndex(p.Markdown[:heading.Lines().At(0).Start], "\n") + 1
		for i := range sections {
			earlier := &sections[i]
			earlier.ownEnd = min(earlier.ownEnd, start)
			if earlier.level >= heading.Level {
				earlier.end = min(earlier.end, start)
			}
		}
		title := strings.ReplaceAll(r.inlines(heading), noBreak, " ")
		anchor := hyphenated(title)
		uses[anchor]++
		if uses[anchor] > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, uses[anchor]-1)
		}
		sections = append(sections, Section{
			Page: p, Heading: title, anchor: anchor, level: heading.Level,
			start: start, ownEnd: len(p.Markdown), end: len(p.Markdown),
		})
	}
	return sections
}

// Find returns the section that has this topic or alias. Spaces and hyphens are interchangeable, and case is ignored.
func Find(pages []Page, topic string) (Section, bool) {
	wanted := hyphenated(topic)
	if target, isAlias := aliases[wanted]; isAlias {
		wanted = hyphenated(target.fullName())
	}
	for _, page := range pages {
		if !strings.HasPrefix(wanted, page.Topic()) {
			continue
		}
		for _, s := range page.Sections() {
			if hyphenated(s.address().fullName()) == wanted {
				return s, true
			}
		}
	}
	return Section{}, false
}

// Topic returns the arguments with which `firedrill help` prints the section.
func (s Section) Topic() string { return s.address().topic() }

// Text returns the section for a terminal with this number of columns.
func (s Section) Text(width int) string {
	r := renderer{page: s.Page, source: []byte(s.Page.Markdown[s.start:s.end]), isExcerpt: s.level > 1}
	if !r.isExcerpt {
		return r.text(width)
	}
	return r.text(width) + "\nThe whole page: firedrill help " + s.Page.Topic() + "\n"
}

func (s Section) address() address {
	if s.level == 1 {
		return address{page: s.Page.Topic()}
	}
	return address{page: s.Page.Topic(), anchor: s.anchor}
}

// hyphenated returns the anchor that GitHub gives to a heading.
func hyphenated(heading string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == ' ' || c == '-':
			return '-'
		case c == '_' || unicode.IsLetter(c) || unicode.IsDigit(c):
			return unicode.ToLower(c)
		}
		return -1
	}, heading)
}
