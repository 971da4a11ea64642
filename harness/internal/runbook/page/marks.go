package page

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const marksHint = "put <!-- firedrill: OPTIONS --> before a block; the options are on=HOST, on=each, on=workstation, lines=N-M, skip, may-fail, " +
	"must-pass, root, prompt=#, inline, and run: COMMAND, which must come last"

// mark is an annotation: an HTML comment that says how to run the next block, or some of its lines.
type mark struct {
	line        int // the line number in the Markdown file
	first, last int // the lines of the block, counted from 1; 0: all
	on          string
	skip        bool
	rule        Rule
	root        bool   // the operator is root from here on
	hashPrompt  bool   // "# " is a prompt
	inline      bool   // it applies to the next inline code
	run         string // the command that replaces the selected lines or, without lines, a step in prose
}

var markWord = lazyregexp.New(`^(?s)(?:on=((?:<[^<>]+>|[\w.,:-])+)|lines?=([1-9]\d{0,5})(?:-(\d{1,6}))?|run:\s*(\S.*)|(\S+))(?:\s+|\z)`)

// parseMark reads the text of a comment.
func parseMark(comment string) (m mark, ok bool) {
	rest, ok := strings.CutPrefix(strings.TrimSpace(comment), "firedrill:")
	for rest = strings.TrimSpace(rest); ok && rest != ""; {
		word := markWord.FindStringSubmatch(rest)
		rest = rest[len(word[0]):]
		on := word[1]
		first, last := word[2], word[3]
		run := word[4]
		switch {
		case on != "":
			ok = m.on == ""
			m.on = on
		case first != "":
			ok = m.first == 0
			m.first, _ = strconv.Atoi(first)
			m.last, _ = strconv.Atoi(cmp.Or(last, first))
		case run != "":
			m.run = run
		default:
			ok = m.setFlag(word[5])
		}
	}
	hasEffect := m != mark{first: m.first, last: m.last}
	return m, ok && hasEffect && m.first <= m.last && (!m.skip || m.run == "")
}

func (m *mark) setFlag(word string) (known bool) {
	switch word {
	case "skip":
		m.skip = true
	case "may-fail":
		m.rule = MayFail
	case "must-pass":
		m.rule = MustPass
	case "root":
		m.root = true
	case "prompt=#":
		m.hashPrompt = true
	case "inline":
		m.inline = true
	default:
		return false
	}
	return true
}

// with merges two annotations. If they conflict, other wins.
func (m mark) with(other mark) mark {
	other.on = cmp.Or(other.on, m.on)
	other.rule = cmp.Or(other.rule, m.rule)
	other.skip = other.skip || m.skip
	other.root = other.root || m.root
	other.hashPrompt = other.hashPrompt || m.hashPrompt
	other.inline = other.inline || m.inline
	if other.run == "" && m.run != "" {
		other.run = m.run
		other.first = m.first
	}
	return other
}

// marks holds the annotations of one block.
type marks struct {
	whole   mark
	ofLines []mark
}

// at returns the merged annotations that apply to a line of the block, counted from 1.
func (all marks) at(line int) mark {
	effect := all.whole
	for _, m := range all.ofLines {
		if m.first <= line && line <= m.last {
			effect = effect.with(m)
		}
	}
	return effect
}

// line returns the line number of one of the annotations, or 0 if there are none.
func (all marks) line() int {
	if len(all.ofLines) > 0 {
		return all.ofLines[0].line
	}
	return all.whole.line
}
