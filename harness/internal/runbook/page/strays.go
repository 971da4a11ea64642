package page

import (
	"path"
	"slices"
	"strings"
	"unicode"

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

// continuations are the words with which an instruction goes on after its command, as in "`reboot` on each node". After any
// other word, the command is the subject of a sentence.
var continuations = strings.Fields("and as from on then to")

// withoutMarkup returns a line without its prompt. Outside code, it also removes the marker of a list, a task or a quote, emphasis,
// the tags around the line, and the backticks of a command that begins it.
func withoutMarkup(text string, isCode bool) string {
	for before := ""; text != before && !isCode; {
		before = text
		text = strings.TrimSpace(text)
		if marker, rest, _ := strings.Cut(text, " "); strings.Trim(marker, ">-*+0123456789.)[x]") == "" {
			text = rest
		}
		if emphasized, ok := strings.CutPrefix(text, "**"); ok {
			text = strings.Replace(emphasized, "**", "", 1)
		}
		for _, tag := range tags {
			if _, rest, closed := strings.Cut(text, tag[1]); closed && strings.HasPrefix(text, tag[0]) {
				text = rest
			}
			if at := strings.LastIndex(text, tag[0]); at > 0 && strings.HasSuffix(text, tag[1]) && text[at-1] != ' ' {
				text = text[:at]
			}
		}
		if strings.HasPrefix(text, "`") {
			code, rest, _ := strings.Cut(strings.TrimLeft(text, "`"), "`")
			if next, _, _ := strings.Cut(strings.TrimLeft(rest, "`.,;:( "), " "); next != "" && !slices.Contains(continuations, next) {
				return ""
			}
			text = code
		}
	}
	return strings.TrimSpace(userPrompt.ReplaceAllString(text, ""))
}

// functionWords occur in most sentences, and hardly ever as the argument of a command.
var functionWords = strings.Fields("a an and are as be by can for from has have if in is it its may must needs not of or should that the to when which will with")

// isSentence reports whether a call's arguments read as prose. They have a function word that is no flag's value, begin with a
// separator as in "tar - unpacks archives", or end a sentence.
func isSentence(args []string) bool {
	for i, arg := range args {
		if slices.Contains(functionWords, arg) && (i == 0 || !strings.HasPrefix(args[i-1], "-")) {
			return true
		}
	}
	last, hasPeriod := strings.CutSuffix(args[len(args)-1], ".")
	return args[0] == "-" || args[0] == "/" || (hasPeriod && strings.TrimRightFunc(last, unicode.IsLetter) != last)
}

// namesFile reports whether an argument has a file's extension, or is computed.
func namesFile(arg string) bool {
	return strings.ContainsFunc(path.Ext(arg), unicode.IsLetter) || strings.Contains(arg, "$")
}

// startsWithChange reports whether a line begins with a known program, and has a known change that does not read as a sentence.
func startsWithChange(text string, isCode bool) bool {
	if !isCode {
		text, _, _ = strings.Cut(text, " `") // inline code is no substitution
	}
	calls := callsIn(text)
	isUnknown := func(c shellscan.Call) bool { return c.Action == shellscan.Other && c.Subcommand == "" }
	first := slices.IndexFunc(calls, func(c shellscan.Call) bool { return !c.Substituted })
	if first < 0 || isUnknown(calls[first]) || strings.HasPrefix(text, "|") { // a row of a table
		return false
	}
	return slices.ContainsFunc(calls, func(c shellscan.Call) bool {
		switch {
		case c.Action.Purpose() <= shellscan.Guard, isUnknown(c):
			return false
		case len(c.Args) == 0:
			return c.Is(shellscan.Reboots)
		case c.Is(shellscan.RunsEtcd): // it has no operands, and its name begins many sentences and rows of output
			return strings.ContainsAny(c.Args[0][:min(1, len(c.Args[0]))], "-$") && !isSentence(c.Args)
		case isCode:
			return true
		}
		isCommand := hasShapeOfCommand(c) || len(c.Wrappers) > 0 || c.Is(shellscan.Kills) || slices.ContainsFunc(c.Args, namesFile)
		return isCommand && !isSentence(c.Args)
	})
}
