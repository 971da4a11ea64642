package page

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// span is the lines of a file from one number up to another, which it excludes.
type span struct{ from, to int }

func (s span) has(line int) bool { return s.from <= line && line < s.to }

// listStrays finds Page.Strays. typed has the lines of each chosen block.
func (p *Page) listStrays(document *reader, sections []string, chosen []block, typed [][]line) {
	texts := slices.Collect(strings.Lines("\n" + string(document.source))) // by their number
	isCode := map[int]bool{}
	isWarnedOf := map[int]bool{} // its whole block is left out
	for _, b := range document.blocks {
		if b.inline || b.prose {
			continue
		}
		for i, text := range slices.Collect(strings.Lines(b.text)) {
			texts[b.line+i] = text
			isCode[b.line+i] = b.language != "html"
			isWarnedOf[b.line+i] = true
		}
	}
	for i, b := range chosen {
		for _, l := range typed[i] {
			isWarnedOf[l.number] = false
			if l.isCommand() || l.mark.skip || l.mark.run != "" || b.marks.whole.skip {
				texts[l.number] = ""
			}
		}
	}

	considered := document.spansOf(sections)
	for next := 1; next < len(texts); next++ {
		number := next
		text := withoutMarkup(texts[number], isCode[number])
		for strings.HasSuffix(text, `\`) && next+1 < len(texts) {
			next++
			text = strings.TrimSuffix(text, `\`) + strings.TrimSpace(texts[next])
		}
		has := func(s span) bool { return s.has(number) }
		if slices.ContainsFunc(considered, has) && !slices.ContainsFunc(document.comments, has) && startsWithChange(text, isCode[number]) {
			p.addStray(number, text, isWarnedOf[number])
		}
	}
}

func (p *Page) addStray(number int, text string, isWarnedOf bool) {
	p.Strays = append(p.Strays, Excerpt{Line: number, Text: text})
	if !slices.ContainsFunc(p.Omitted, func(e Excerpt) bool { return e.Line == number }) {
		p.omit(number, "not a command of a shell block", text)
	}
	if !isWarnedOf && !slices.ContainsFunc(p.Proposals, func(other Proposal) bool { return other.Line == number }) {
		p.propose(number, "these commands do not run:", text, StrayRemedy)
	}
}

// StrayRemedy is the advice for a line of Page.Strays.
const StrayRemedy = "make it a command of a ```bash block; if it is no step, put <!-- firedrill: skip --> before that block"

// spansOf returns the lines of valid sections, or of the whole file if there are none.
func (r *reader) spansOf(sections []string) (spans []span) {
	if len(sections) == 0 {
		return []span{{1, maxBytes + 2}}
	}
	for _, section := range sections {
		from, to, _ := bounds(r.name, r.headings, section)
		spans = append(spans, span{from, to})
	}
	return spans
}

// tags has the brackets of the tags of templates and of HTML.
var tags = [][2]string{{"{{", "}}"}, {"{%", "%}"}, {"<", ">"}}

// withoutMarkup returns a line without its prompt. Outside code, it also removes the marker of a list or a quote, the tags around
// the line, and backticks that enclose all of it.
func withoutMarkup(text string, isCode bool) string {
	for before := ""; text != before && !isCode; {
		before = text
		text = strings.TrimSpace(text)
		if marker, rest, _ := strings.Cut(text, " "); strings.Trim(marker, ">-*+0123456789.)") == "" {
			text = rest
		}
		for _, tag := range tags {
			if _, rest, closed := strings.Cut(text, tag[1]); closed && strings.HasPrefix(text, tag[0]) {
				text = rest
			}
			if at := strings.LastIndex(text, tag[0]); at > 0 && strings.HasSuffix(text, tag[1]) && text[at-1] != ' ' {
				text = text[:at]
			}
		}
		if code, isQuoted := strings.CutPrefix(text, "`"); isQuoted {
			code, rest, _ := strings.Cut(code, "`")
			if strings.Trim(rest, ".,;:") != "" {
				return ""
			}
			text = code
		}
	}
	return strings.TrimSpace(userPrompt.ReplaceAllString(text, ""))
}

// functionWords occur in most sentences, and hardly ever as the argument of a command.
var functionWords = strings.Fields("a an and are as be by can for from has have if in is it its not of or that the to when which will with")

// startsWithChange reports whether a line begins with a known program, and has a known change that does not read as a sentence.
func startsWithChange(text string, isCode bool) bool {
	if !isCode {
		text, _, _ = strings.Cut(text, "`") // inline code is no substitution
	}
	calls := callsIn(text)
	isUnknown := func(c shellscan.Call) bool { return c.Action == shellscan.Other && c.Subcommand == "" }
	first := slices.IndexFunc(calls, func(c shellscan.Call) bool { return !c.Substituted })
	if first < 0 || isUnknown(calls[first]) || strings.HasPrefix(text, "|") { // a row of a table
		return false
	}
	return slices.ContainsFunc(calls, func(c shellscan.Call) bool {
		isSentence := slices.ContainsFunc(c.Args, func(arg string) bool { return slices.Contains(functionWords, arg) })
		switch {
		case c.Action.Purpose() <= shellscan.Guard, isUnknown(c):
			return false
		case len(c.Args) == 0:
			return c.Is(shellscan.Reboots)
		case isCode && !c.Is(shellscan.RunsEtcd): // etcd also begins the rows of many tables
			return true
		}
		return (hasShapeOfCommand(c) || len(c.Wrappers) > 0) && (!isSentence || strings.HasPrefix(c.Args[0], "-"))
	})
}
