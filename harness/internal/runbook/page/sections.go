package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var lineRange = lazyregexp.New(`^\d+-\d+$`)

// inSections returns the blocks of these sections, in the order in which they are named, and the other blocks.
func inSections(name string, blocks []block, headings []heading, sections []string) (inside, outside []block, err error) {
	if len(sections) == 0 {
		return blocks, nil, nil
	}
	for _, section := range sections {
		from, to, err := bounds(name, headings, section)
		if err != nil {
			return nil, nil, err
		}
		if lineRange.MatchString(section) && !slices.ContainsFunc(blocks, func(b block) bool { return from <= b.line && b.line < to }) {
			return nil, nil, hint.Add(fmt.Errorf("%s has no code block left to select in lines %s", name, section),
				"if the runbook was edited, update --section")
		}
		outside = nil
		for _, b := range blocks {
			if from <= b.line && b.line < to {
				inside = append(inside, b)
			} else {
				outside = append(outside, b)
			}
		}
		blocks = outside
	}
	return inside, outside, nil
}

// bounds returns the first line of a section, and the first line after it and its subsections.
func bounds(name string, headings []heading, section string) (from, to int, err error) {
	to = maxBytes + 1
	var found heading
	var titles []string
	for _, h := range headings {
		titles = append(titles, fmt.Sprintf("%q", h.title))
		switch match := letters(h.title) == letters(section); {
		case match && found.line != 0:
			return 0, 0, hint.Add(fmt.Errorf("%s:%d: the heading %q also appears on line %d", name, h.line, h.title, found.line),
				"rename one of the headings, or select the parent section")
		case match:
			found = h
		case h.level <= found.level:
			to = min(to, h.line)
		}
	}
	if found.line != 0 {
		return found.line, to, nil
	}
	if _, err := fmt.Sscanf(section+"\n", "%d-%d\n", &from, &to); err == nil && from <= to {
		return from, to + 1, nil
	}
	err = hint.Add(fmt.Errorf("%s has no section %q", name, section), "available headings: %s", cmp.Or(words.Few(titles, 20, len(titles)), "none"))
	return 0, 0, hint.Add(err, "select a part without a heading by line numbers, as in --section 40-95")
}

// letters returns a title's letters and digits in lower case, so that a heading can also be selected by its URL anchor.
func letters(title string) string {
	return strings.Join(strings.FieldsFunc(strings.ToLower(title), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "")
}
