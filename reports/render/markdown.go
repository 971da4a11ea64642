package render

import (
	"fmt"
	"html"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// MarkdownLimit is the most bytes that Markdown returns. A comment on a pull request holds that, with some room to spare.
const MarkdownLimit = 60_000

// The maximum lengths, in characters, of single texts in size-limited Markdown.
const (
	longestName     = 40
	longestCommand  = 200
	longestCell     = 300
	longestSentence = 600
	longestBlock    = 2000
)

// markdownRoom keeps the facts of a drill to a small part of the limit.
var markdownRoom = sections.Room{Letters: longestSentence, DiffLetters: longestCommand, DiffLines: 12, Down: 7, Changes: 3}

// markdownWriter renders a result as Markdown.
type markdownWriter struct {
	limit  int  // bytes of the whole result; 0: nothing is left out or cut
	room   int  // bytes of each table or list, if there is a limit
	markup bool // see sections.Result
}

// markdown returns all of a result.
func markdown(r sections.Result) string { return markdownWriter{markup: r.Markup}.result(r, 2) }

// limitedMarkdown returns a result with a heading of this level. It shortens tables and lists until the text fits the limit.
func limitedMarkdown(r sections.Result, level, limit int) string {
	const minRoom = 1000
	for m := (markdownWriter{limit: limit, room: limit / 4}); ; m.room /= 2 {
		if text := m.result(r, level); len(text) <= limit || m.room < minRoom {
			return text
		}
	}
}

func (m markdownWriter) result(r sections.Result, level int) string {
	var blocks []string
	if r.Title != "" {
		remarks := prefixed(" · ", strings.Join(r.Remarks, " · "))
		blocks = []string{
			m.heading(level, strings.TrimPrefix(strings.ToUpper(r.Verdict)+": "+r.Title, ": ")),
			m.paragraph(r.Sentence), m.reasons(r.Shortened(markdownRoom)), m.paragraph(words.Capital(r.Setting) + remarks),
		}
		level++
	}
	text := joinBlocks(blocks)
	for _, section := range r.Sections {
		if section.Appendix {
			text = joinBlocks([]string{text, m.appendix(section, level)})
			continue
		}
		text = joinBlocks([]string{text, m.section(section, level)})
		text += m.results(section.Results, level, m.limit-len(text))
	}
	return text
}

// reasons lists the facts of a header that explain its verdict.
func (m markdownWriter) reasons(r sections.Result) (list string) {
	item := func(name, markup string) {
		if markup != "" {
			list += "- **" + name + "**: " + markup + "\n"
		}
	}
	if r.Cause != nil {
		item(r.Cause.Line.Name, m.observation(r.Cause.Line))
		item("to do", m.text(r.Cause.Remedy, longestSentence))
	}
	for _, o := range r.Observations {
		item(o.Name, m.observation(o))
	}
	item("other etcd", m.text(r.OtherEtcd, longestSentence))
	item("because", m.text(r.Because, longestSentence))
	item("also", m.text(r.Others, longestSentence))
	item("never ran", m.text(r.NeverRan, longestSentence))
	item("assumed", m.text(r.Assumed, m.limit/4)) // a pass depends on each assumption, so only the size of a comment limits them
	item("not varied", m.text(r.NotVaried, longestSentence))
	return list
}

// observation returns the text of a list's item.
func (m markdownWriter) observation(o sections.Observation) string {
	o.Subject = m.text(o.Subject, longestSentence)
	if o.Quote != "" {
		o.Quote = codeSpan(o.Quote)
	}
	text := o.Head()
	if o.Result != "" {
		text = strings.TrimPrefix(text+"; "+m.text(o.Result, longestSentence), "; ")
	}
	if len(o.Diff) > 0 {
		text += "\n" + indented(2, fenced("diff", strings.Join(o.Diff, "\n")))
	}
	return strings.TrimSuffix(text, "\n") + prefixed("\n  ", o.More)
}

// results returns as many inner results as fit into the bytes that are left, and says how many it leaves out.
func (m markdownWriter) results(results []sections.Result, level, left int) (text string) {
	const reserve = 100 // for the last sentence
	for i, r := range results {
		next := "\n" + limitedMarkdown(r, level, m.limit*2/3)
		if len(text)+len(next)+reserve > left {
			return text + "\n" + words.Count(len(results)-i, "drill") + " omitted to save space.\n"
		}
		text += next
	}
	return text
}

// appendix returns a section that GitHub and GitLab show folded.
func (m markdownWriter) appendix(section sections.Section, level int) string {
	if section.Empty() {
		return ""
	}
	opening := "<details><summary>" + html.EscapeString(section.Title+prefixed(": ", section.Tag)) + "</summary>\n"
	section.Title = ""
	return joinBlocks([]string{opening, m.paragraph(section.About), m.section(section, level+1), "</details>\n"})
}

func (m markdownWriter) section(section sections.Section, level int) string {
	if section.Empty() {
		return ""
	}
	var blocks, facts []string
	if section.Title != "" {
		blocks = []string{m.heading(level, section.Title+prefixed(": ", section.Tag)), m.paragraph(section.About)}
		level++
	}
	for _, text := range section.Paragraphs {
		blocks = append(blocks, Style{}.paragraph(0, m.text(text, longestSentence)))
	}
	list := lists.Map(section.Findings, m.finding)
	for _, item := range section.List {
		list = append(list, "- "+m.text(item, longestSentence)+"\n")
	}
	for _, f := range foldedFacts(section) {
		facts = append(facts, "- **"+f.Name+"**: "+m.text(f.Value, longestSentence)+"\n")
	}
	blocks = append(blocks, m.table(section), m.list(list), m.list(facts))
	for _, f := range section.Verbatim {
		blocks = append(blocks, words.Capital(f.Name)+":\n", fenced("", m.cut(f.Value, longestBlock)))
	}
	blocks = append(blocks, m.paragraph(section.Note))
	for _, inner := range section.Sections {
		blocks = append(blocks, m.section(inner, level))
	}
	return joinBlocks(blocks)
}

func (m markdownWriter) heading(level int, title string) string {
	return strings.Repeat("#", level) + " " + m.paragraph(title)
}

// paragraph returns a text on one line, because a comment on a pull request keeps line breaks.
func (m markdownWriter) paragraph(text string) string {
	if text == "" {
		return ""
	}
	return m.text(text, longestSentence) + "\n"
}

func (m markdownWriter) finding(f sections.Finding) string {
	f.Subject = m.text(f.Subject, longestCell)
	if f.Check != "" {
		f.Check = codeSpan(f.Check)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "- **%s** %s: %s\n", f.Word, f.Name(), m.text(f.Detail, longestSentence))
	for _, op := range f.Offending {
		text.WriteString("  - " + codeSpan(m.cut(op, longestSentence)) + "\n")
	}
	if f.Todo != "" {
		text.WriteString("  - to do: " + f.Todo + "\n")
	}
	return text.String()
}

// list returns as many items as there is room for, and says how many it leaves out.
func (m markdownWriter) list(items []string) string {
	size := 0
	for i, item := range items {
		size += len(item)
		if m.limit > 0 && size > m.room {
			return strings.Join(items[:i], "") + "\n" + words.Count(len(items)-i, "row") + " omitted to save space; see the full report.\n"
		}
	}
	return strings.Join(items, "")
}

// table returns the table of a section. The columns before the first one with sentences are lined up, so that the source reads
// as a table too. A row that has only its first cell is a heading, and is not lined up.
func (m markdownWriter) table(t sections.Section) string {
	if len(t.Rows) == 0 {
		return ""
	}
	rows := make([][]string, 2+len(t.Rows))
	widths := make([]int, len(t.Columns))
	lined := true
	for i, c := range t.Columns {
		lined = lined && c.Kind != sections.TextCell && c.Kind != sections.CommandCell
		rows[0] = append(rows[0], m.text(c.Name, longestCell))
		for n, r := range t.Rows {
			rows[2+n] = append(rows[2+n], m.cell(c.Kind, r.Cells[i]))
			if lined && !headingRow(r.Cells) {
				widths[i] = max(widths[i], visible(rows[0][i]), visible(rows[2+n][i]), len("---"))
			}
		}
		rows[1] = append(rows[1], strings.Repeat("-", max(widths[i], len("---"))))
	}
	lines := make([]string, len(rows))
	for n, row := range rows {
		for i, cell := range row {
			if n == 0 || !headingRow(row) {
				cell = padded(cell, widths[i])
			}
			lines[n] += "|" + prefixed(" ", cell) + " "
		}
		lines[n] += "|\n"
	}
	return m.list(lines)
}

func headingRow(cells []string) bool { return len(cells) > 1 && strings.Join(cells[1:], "") == "" }

func (m markdownWriter) cell(kind sections.Kind, cell string) string {
	switch {
	case cell == "":
		return ""
	case kind == sections.CommandCell:
		return strings.ReplaceAll(codeSpan(m.cut(cell, longestCommand)), "|", `\|`)
	case kind == sections.NameCell:
		return strings.ReplaceAll(codeSpan(m.cut(cell, longestName)), "|", `\|`)
	case kind == sections.VerdictCell && cell != harness.Held.Word():
		return "**" + cell + "**"
	}
	return m.text(cell, longestCell)
}

func (m markdownWriter) cut(text string, letters int) string {
	if m.limit == 0 {
		return text
	}
	return words.Clip(text, letters)
}

// unlinked escapes links. GitHub and GitLab also find addresses, mentions and issue numbers in rendered text, where only a
// word joiner breaks them.
var unlinked = strings.NewReplacer("[", `\[`, "]", `\]`, "_", `\_`, "~", `\~`, "@", "@\u2060", "#", "#\u2060", "tp://", "tp:\u2060//", "tps://", "tps:\u2060//", "www.", "www\u2060.")

// text returns a text on one line, escaped so that it stays text.
func (m markdownWriter) text(text string, letters int) string {
	if m.markup {
		return text
	}
	return unlinked.Replace(sections.Escape(m.cut(text, letters)))
}

// codeSpan returns a text as code, on one line.
func codeSpan(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	ticks := "`"
	for strings.Contains(text, ticks) {
		ticks += "`"
	}
	if strings.HasPrefix(text, "`") || strings.HasSuffix(text, "`") {
		text = " " + text + " "
	}
	return ticks + text + ticks
}

// fenced returns a text as a block of code.
func fenced(language, text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + language + "\n" + strings.TrimRight(text, "\n") + "\n" + fence + "\n"
}
