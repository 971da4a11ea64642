package manualpage

import (
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// table has rows of equal length. The first row is the header.
type table [][]string

// table parses a paragraph as a table, or returns nil. It avoids goldmark's table extension, which compiles regular expressions
// at program start. That would slow down every etcdctl call, because etcdctl is the same binary.
func (r renderer) table(paragraph string) table {
	lines := strings.Split(strings.TrimSpace(paragraph), "\n")
	if len(lines) < 2 || !strings.Contains(lines[1], "|") || strings.Trim(lines[1], "|-: ") != "" {
		return nil
	}
	cellParser := parser.NewParser(
		parser.WithBlockParsers(util.Prioritized(parser.NewParagraphParser(), 0)),
		parser.WithInlineParsers(parser.DefaultInlineParsers()...),
	)
	columns := len(splitRow(lines[0]))
	var t table
	for _, line := range slices.Delete(lines, 1, 2) {
		row := make([]string, columns)
		copy(row, splitRow(line))
		for i, markdown := range row {
			cell := r
			cell.source = []byte(markdown)
			row[i] = cell.inlines(cellParser.Parse(text.NewReader(cell.source)))
		}
		t = append(t, row)
	}
	return t
}

// splitRow splits a line at each | that is not escaped.
func splitRow(line string) []string {
	const escaped = "\x00"
	line = strings.ReplaceAll(strings.TrimSpace(line), `\|`, escaped)
	line = strings.TrimSuffix(strings.TrimPrefix(line, "|"), "|")
	cells := strings.Split(line, "|")
	for i, cell := range cells {
		cells[i] = strings.ReplaceAll(strings.TrimSpace(cell), escaped, "|")
	}
	return cells
}

// text returns the table in columns if they fit, and else as a list.
func (t table) text(width int) string {
	const gap = "  "
	rules := make([]string, len(t[0]))
	for _, row := range t {
		for i, cell := range row {
			rules[i] = strings.Repeat("-", max(len(rules[i]), displaywidth.String(cell)))
		}
	}
	if len(strings.Join(rules, gap)) > width {
		return t.list(width)
	}
	var b strings.Builder
	for _, row := range slices.Concat(t[:1], table{rules}, t[1:]) {
		padded := make([]string, len(row))
		for i, cell := range row {
			padded[i] = cell + strings.Repeat(" ", len(rules[i])-displaywidth.String(cell))
		}
		b.WriteString(strings.TrimRight(strings.Join(padded, gap), " ") + "\n")
	}
	return b.String()
}

// list formats the table as a list with one item per row, and indents a row's other cells under its first cell. With two
// columns, the header is printed once above the list. With more, each cell is prefixed with its column name.
func (t table) list(width int) string {
	var b strings.Builder
	header := t[0]
	if len(header) == 2 {
		b.WriteString(wrap(strings.TrimPrefix(header[0]+" / "+header[1], " / ")+":", width))
	}
	for _, row := range t[1:] {
		b.WriteString(hang("- ", wrap(row[0], width-2)))
		for i := 1; i < len(row); i++ {
			switch {
			case row[i] == "":
			case len(header) == 2 || header[i] == "":
				b.WriteString(hang("    ", wrap(row[i], width-4)))
			default:
				b.WriteString(hang("  - ", wrap(header[i]+": "+row[i], width-4)))
			}
		}
	}
	return b.String()
}
