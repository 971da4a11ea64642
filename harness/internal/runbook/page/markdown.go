package page

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxBytes is the maximum size of a Markdown runbook.
const maxBytes = 1 << 20

var (
	frontMatter = lazyregexp.New(`\A---\n[\w-]+:(?s:.*?)\n---\n`)
	language    = lazyregexp.New(`^[{.\s]*([\w-]*)`) // also handles {.bash} and bash{1,3}
	comment     = lazyregexp.New(`(?s)<!--(.*?)(-->|\z)`)
	markStart   = lazyregexp.New(`(?i)^[-\s]*firedrill(\s*:|\s+(on=|skip\b|run:))`)
	openMark    = lazyregexp.New(`<!--\s*firedrill:`)
	codeInHTML  = lazyregexp.New("(?m)^ *(```|~~~)|<pre[ >]")
)

// block is a code block or inline code with its annotations. It can also be the command that a `run:` annotation supplies for a
// step described in prose.
type block struct {
	line     int    // the line number at which text starts
	text     string // ends in a newline
	written  string // the original text, before --set was applied; "" means the same as text
	language string
	marks    marks
	inline   bool
	prose    bool
	leadIn   []Excerpt // see reader.leadIn
}

// isConsole reports whether a block's language says that it has prompts and output.
func (b block) isConsole() bool {
	return slices.Contains([]string{"console", "shell-session", "shellsession", "sh-session", "bash-session", "terminal"}, b.language)
}

// isShell reports whether a block contains shell commands. A block without a language counts only if it is annotated.
func (b block) isShell() bool {
	return b.isConsole() || slices.Contains([]string{"bash", "sh", "shell", "shell-script", "shellscript"}, b.language) || (b.language == "" && b.marks.line() != 0)
}

type heading struct {
	line, level int
	title       string
}

// reader collects the code blocks and headings of a Markdown file.
type reader struct {
	name     string
	source   []byte
	blocks   []block
	headings []heading
	next     marks  // the pending annotations for the next block
	comments []span // the HTML comments
	newlines []int  // their offsets in the source
}

func read(name string, source []byte) (*reader, error) {
	switch {
	case len(source) > maxBytes:
		return nil, fmt.Errorf("%s is larger than %s, the limit for a Markdown runbook", name, words.Bytes(maxBytes))
	case bytes.IndexByte(source, 0) >= 0:
		return nil, hint.Add(fmt.Errorf("%s is not text: it has NUL bytes", name), "save it as UTF-8")
	}
	page := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(string(source), "\ufeff")) + "\n"
	if strings.EqualFold(path.Ext(name), ".mdx") {
		page = fromMDX(page)
	}
	front := frontMatter.FindString(page)
	r := reader{name: name, source: []byte(strings.Repeat("\n", strings.Count(front, "\n")) + page[len(front):])}
	for offset, c := range r.source {
		if c == '\n' {
			r.newlines = append(r.newlines, offset)
		}
	}
	err := ast.Walk(goldmark.DefaultParser().Parse(text.NewReader(r.source)), func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		return ast.WalkContinue, r.visit(n)
	})
	if err == nil {
		err = r.checkNoPendingMark()
	}
	return &r, err
}

func (r *reader) visit(node ast.Node) error {
	switch n := node.(type) {
	case *ast.Heading:
		line, title := r.text(n.Lines())
		if line > 0 {
			r.headings = append(r.headings, heading{line, n.Level, strings.TrimSpace(comment.ReplaceAllString(title, ""))})
		}
		return r.checkNoPendingMark()
	case *ast.FencedCodeBlock:
		return r.code(n, strings.ToLower(language.FindStringSubmatch(string(n.Language(r.source)))[1]))
	case *ast.CodeBlock:
		return r.code(n, "")
	case *ast.CodeSpan:
		return r.inlineCode(n)
	case *ast.Text:
		// The Markdown parser treats an HTML comment as plain text if it is not closed in the same paragraph.
		if n.Parent().Kind() != ast.KindCodeSpan && openMark.Match(r.source[max(0, n.Segment.Start-1):n.Segment.Stop]) {
			return r.badMark(r.lineAt(n.Segment.Start), "the annotation is not closed with --> in the same paragraph")
		}
	case *ast.RawHTML:
		return r.html(r.text(n.Segments))
	case *ast.HTMLBlock:
		if n.HasClosure() {
			n.Lines().Append(n.ClosureLine)
		}
		return r.html(r.text(n.Lines()))
	}
	return nil
}

// text returns the text of a node without the indentation of lists and quotes, and its first line, or 0 if it is empty.
func (r *reader) text(lines *text.Segments) (line int, content string) {
	if lines.Len() == 0 {
		return 0, ""
	}
	return r.lineAt(lines.At(0).Start), string(lines.Value(r.source))
}

func (r *reader) lineAt(offset int) int {
	before, _ := slices.BinarySearch(r.newlines, offset)
	return 1 + before
}

func (r *reader) code(node ast.Node, language string) error {
	if r.next.whole.inline {
		return r.checkNoPendingMark()
	}
	b := block{language: language, leadIn: r.leadIn(node)}
	b.line, b.text = r.text(node.Lines())
	return r.addMarked(b)
}

// maxLeadIn is how many nodes before a block are read for its lead-in.
const maxLeadIn = 60

// leadIn returns the text that introduces a block, nearest first: the preceding paragraphs in its list items and section, and
// the enclosing headings.
func (r *reader) leadIn(node ast.Node) (texts []Excerpt) {
	level := 0 // the level of the most recently added heading
	for range maxLeadIn {
		node = cmp.Or(node.PreviousSibling(), node.Parent())
		if node == nil {
			break
		}
		if h, ok := node.(*ast.Heading); ok && (level == 0 || h.Level < level) {
			level = h.Level
		} else if level != 0 || (node.Kind() != ast.KindParagraph && node.Kind() != ast.KindTextBlock) {
			continue
		}
		line, content := r.text(node.Lines())
		texts = append(texts, Excerpt{Line: line, Text: content})
	}
	return texts
}

// inlineCode adds a span of inline code. It keeps unannotated code too, so that a dry run can suggest annotating it.
func (r *reader) inlineCode(span *ast.CodeSpan) error {
	b := block{inline: true}
	for child := span.FirstChild(); child != nil; child = child.NextSibling() {
		if t, ok := child.(*ast.Text); ok {
			b.line = cmp.Or(b.line, r.lineAt(t.Segment.Start))
			b.text += string(t.Value(r.source))
		}
	}
	b.text = strings.ReplaceAll(b.text, "\n", " ") + "\n"
	if r.next.whole.inline {
		return r.addMarked(b)
	}
	r.blocks = append(r.blocks, b)
	return nil
}

// addMarked adds a block, and attaches the pending annotations to it.
func (r *reader) addMarked(b block) error {
	b.marks = r.next
	r.next = marks{}
	if b.line == 0 {
		return nil
	}
	if b.marks.line() != 0 && !b.marks.whole.skip && !b.isShell() {
		return r.badMark(b.marks.line(), "the annotation is followed by a block of %s, which cannot be run", b.language)
	}
	length := strings.Count(b.text, "\n")
	for _, m := range b.marks.ofLines {
		if m.last > length {
			return r.badMark(m.line, "the annotation refers to line %d, but its block has %s", m.last, words.Count(length, "line"))
		}
	}
	r.blocks = append(r.blocks, b)
	return nil
}

// html reads the annotations in a piece of HTML. It also records code inside the HTML, which the Markdown parser does not
// report as a block.
func (r *reader) html(line int, html string) error {
	for _, at := range comment.FindAllStringSubmatchIndex(html, -1) {
		body := html[at[2]:at[3]]
		line := line + strings.Count(html[:at[0]], "\n")
		r.comments = append(r.comments, span{line, line + strings.Count(body, "\n") + 1})
		if !markStart.MatchString(body) {
			continue
		}
		if at[4] == at[5] {
			return r.badMark(line, "the annotation is not closed with -->")
		}
		if err := r.mark(line, body); err != nil {
			return err
		}
	}
	if codeInHTML.MatchString(comment.ReplaceAllString(html, "")) {
		r.blocks = append(r.blocks, block{line: line, text: html, language: "html"})
		return r.checkNoPendingMark()
	}
	return nil
}

// mark parses and validates the annotation in an HTML comment.
func (r *reader) mark(line int, comment string) error {
	m, ok := parseMark(comment)
	m.line = line
	switch {
	case !ok:
		return r.badMark(line, "unknown annotation %q", words.Clip(strings.TrimSpace(comment), 80))
	case m.first != 0 && strings.Contains(m.run, "\n"):
		return r.badMark(line, "an annotation for specific lines requires a single-line command")
	case m.first != 0 && (m.hashPrompt || m.inline):
		return r.badMark(line, "prompt=# and inline cannot be limited to specific lines")
	case m.first != 0:
		r.next.ofLines = append(r.next.ofLines, m)
		return nil
	case m.on != "" && r.next.whole.on != "", m.run != "" && (r.next.whole.skip || r.next.ofLines != nil):
		return r.checkNoPendingMark()
	}
	command := m.run
	m.run = ""
	r.next.whole = r.next.whole.with(m)
	if command == "" {
		return nil
	}
	line += strings.Count(comment[:strings.LastIndex(comment, command)], "\n")
	return r.addMarked(block{line: line, text: command + "\n", prose: true})
}

// checkNoPendingMark returns an error if there is a pending annotation that has no block.
func (r *reader) checkNoPendingMark() error {
	switch {
	case r.next.line() == 0:
		return nil
	case r.next.whole.inline:
		return r.badMark(r.next.line(), "the annotation is not followed by inline code; an annotation that starts a line must be alone on that line")
	}
	return r.badMark(r.next.line(), "the annotation is not followed by a code block")
}

func (r *reader) badMark(line int, format string, args ...any) error {
	return hint.Add(fmt.Errorf("%s:%d: %s", r.name, line, fmt.Sprintf(format, args...)), marksHint)
}
