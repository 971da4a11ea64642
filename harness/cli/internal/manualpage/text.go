package manualpage

import (
	"fmt"
	"strings"

	"github.com/clipperhouse/displaywidth"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

const (
	// noBreak stands for a space at which no line may end.
	noBreak = "\u00a0"
	// maxUnbroken is the length up to which inline code stays on one line.
	maxUnbroken = 30
)

// renderer turns a page, a section or a table cell into text.
type renderer struct {
	page       Page
	source     []byte
	isExcerpt  bool // the reader does not see the rest of the page
	hidesLinks bool // links show only their text
}

// text returns the source for a terminal with this number of columns. Code blocks are not wrapped, so that they can be copied.
func (r renderer) text(width int) string {
	document := goldmark.DefaultParser().Parse(text.NewReader(r.source))
	return strings.ReplaceAll(r.blocks(document, width, "\n"), noBreak, " ")
}

// blocks returns the children of a node, with a separator between them. Each block ends with a line break.
func (r renderer) blocks(parent ast.Node, width int, separator string) string {
	var blocks []string
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if block := r.block(n, width); block != "" {
			blocks = append(blocks, block)
		}
	}
	return strings.Join(blocks, separator)
}

func (r renderer) block(n ast.Node, width int) string {
	switch n := n.(type) {
	case *ast.Heading:
		return wrap(strings.Repeat("#", n.Level)+" "+r.inlines(n), width)
	case *ast.Paragraph, *ast.TextBlock:
		if t := r.table(string(n.Lines().Value(r.source))); t != nil {
			return t.text(width)
		}
		return wrap(r.inlines(n), width)
	case *ast.FencedCodeBlock, *ast.CodeBlock:
		return hang("    ", string(n.Lines().Value(r.source)))
	case *ast.Blockquote:
		return hang("> ", r.blocks(n, width-2, "\n"))
	case *ast.List:
		return r.list(n, width)
	}
	return "" // HTML, such as a comment
}

func (r renderer) list(list *ast.List, width int) string {
	separator := "\n"
	if list.IsTight {
		separator = ""
	}
	var items []string
	for item := list.FirstChild(); item != nil; item = item.NextSibling() {
		marker := "- "
		if list.IsOrdered() {
			marker = fmt.Sprintf("%d. ", list.Start+len(items))
		}
		items = append(items, hang(marker, r.blocks(item, width-len(marker), separator)))
	}
	return strings.Join(items, separator)
}

// inlines returns the children of a node as one line.
func (r renderer) inlines(parent ast.Node) string {
	var line strings.Builder
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		line.WriteString(r.inline(n))
	}
	return line.String()
}

func (r renderer) inline(n ast.Node) string {
	switch n := n.(type) {
	case *ast.Text:
		value := n.Value(r.source)
		if !n.IsRaw() {
			value = util.ResolveEntityNames(util.UnescapePunctuations(value))
		}
		if n.SoftLineBreak() || n.HardLineBreak() {
			return string(value) + " "
		}
		return strings.ReplaceAll(string(value), "\n", " ")
	case *ast.CodeSpan:
		code := "`" + r.inlines(n) + "`"
		if len(code) <= maxUnbroken {
			return unbroken(code)
		}
		return code
	case *ast.AutoLink:
		return string(n.URL(r.source))
	case *ast.Link:
		return r.inlines(n) + r.reference(string(n.Destination))
	case *ast.Image:
		return "Picture: " + r.inlines(n) + r.reference(string(n.Destination))
	}
	return r.inlines(n)
}

// reference returns the words that tell a reader without a browser how to follow a link.
func (r renderer) reference(link string) string {
	file, anchor := r.page.Resolve(link)
	topic := Page{Path: file}.Topic()
	switch {
	case r.hidesLinks:
		return ""
	case file == "":
		return " (" + link + ")"
	case file == r.page.Path && !r.isExcerpt:
		return ""
	case topic != "":
		return " " + unbroken("(firedrill help "+address{page: topic, anchor: anchor}.topic()+")")
	}
	return " (" + file + " in firedrill's source)"
}

func unbroken(phrase string) string { return strings.ReplaceAll(phrase, " ", noBreak) }

// wrap breaks a line at its spaces. A word that is too wide gets a line of its own.
func wrap(line string, width int) string {
	var lines []string
	for word := range strings.FieldsFuncSeq(line, func(c rune) bool { return c == ' ' }) {
		if last := len(lines) - 1; last >= 0 && displaywidth.String(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	if lines == nil {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}

// hang puts a marker before the first line of a block, and indents the other lines as far.
func hang(marker, block string) string {
	var b strings.Builder
	for line := range strings.Lines(block) {
		b.WriteString(strings.TrimRight(marker+line, " \n") + "\n")
		marker = strings.Repeat(" ", len(marker))
	}
	return b.String()
}
