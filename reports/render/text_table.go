package render

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// table lines up the rows of a section below their heading, with numbers to the right. Sentences in the last column are wrapped.
// If the terminal is too narrow for that, each row is a paragraph.
func (s Style) table(t sections.Section, indent int) string {
	if len(t.Rows) == 0 {
		return ""
	}
	rows := make([][]string, 1+len(t.Rows))
	widths := make([]int, len(t.Columns))
	for i, c := range t.Columns {
		rows[0] = append(rows[0], s.paint(dim, c.Name))
		widths[i] = visible(c.Name)
		for n, r := range t.Rows {
			rows[1+n] = append(rows[1+n], s.cell(c.Kind, r.Cells[i]))
			widths[i] = max(widths[i], visible(r.Cells[i]))
		}
	}
	if s.Width > 0 && indent+neededWidth(widths, t.Columns) > s.Width {
		return s.rowsAsParagraphs(t, indent)
	}
	var b strings.Builder
	for _, row := range rows {
		line := padded("", indent)
		for i, cell := range row {
			switch kind := t.Columns[i].Kind; {
			case kind == sections.NumberCell:
				line += padded("", widths[i]-visible(cell)) + cell + "  "
			case kind == sections.TextCell && i == len(row)-1:
				line = s.hang(line, visible(line), cell)
			default:
				line += padded(cell, widths[i]+2)
			}
		}
		b.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return b.String()
}

// neededWidth returns the width of a table if its last column is wrapped as far as possible.
func neededWidth(widths []int, columns []sections.Column) (sum int) {
	for i, width := range widths {
		if i == len(widths)-1 && columns[i].Kind == sections.TextCell {
			width = min(width, narrowest)
		}
		sum += width + 2
	}
	return sum - 2
}

// rowsAsParagraphs returns the cells of each row with their names, below the subject of the row.
func (s Style) rowsAsParagraphs(t sections.Section, indent int) string {
	var b strings.Builder
	for _, r := range t.Rows {
		var cells []string
		for i, cell := range r.Cells {
			switch column := t.Columns[i]; {
			case cell == "":
			case column.Kind == sections.HeadingCell:
				b.WriteString(s.paragraph(indent, s.paint(bold, cell)))
			default:
				cells = append(cells, strings.TrimSpace(s.paint(dim, column.Name)+" "+s.cell(column.Kind, cell)))
			}
		}
		b.WriteString(s.paragraph(indent+2, strings.Join(cells, ", ")))
	}
	return b.String()
}

func (s Style) cell(kind sections.Kind, text string) string {
	switch {
	case kind != sections.VerdictCell:
		return text
	case text == sections.Broke:
		return s.colour(text, text)
	}
	return s.colour(tone(text), text)
}
