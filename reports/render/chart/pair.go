package chart

// Pair is two bars on one scale, one above the other: a cell of a table, whose other
// cells tell the same in figures. It has no axis and no words.
type Pair struct {
	Scale        Scale // of all pairs that are to be compared
	Upper, Lower []Part
}

// SVG draws it. It is hidden from those who hear the table.
func (p Pair) SVG() string {
	const bar, between, edge = 9, 4, 1
	var c canvas
	c.b.WriteString(`<svg class="chart pair" width="100%" height="` + number(2*bar+between+2*edge) + `" aria-hidden="true" focusable="false">` + "\n")
	c.parts(p.Scale, p.Upper, edge, bar)
	c.parts(p.Scale, p.Lower, edge+bar+between, bar)
	return c.close()
}
