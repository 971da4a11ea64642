package chart

// Pair is a small chart of two bars on one scale, one above the other. It goes in a table cell next to the numbers, so it has
// no axis or labels.
type Pair struct {
	Scale        Scale // shared by all pairs that are compared
	Upper, Lower []Part
}

// SVG renders the chart. It is hidden from screen readers.
func (p Pair) SVG() string {
	const bar, between, edge = 9, 4, 1
	var c canvas
	c.b.WriteString(`<svg class="chart pair" width="100%" height="` + number(2*bar+between+2*edge) + `" aria-hidden="true" focusable="false">` + "\n")
	c.parts(p.Scale, p.Upper, edge, bar)
	c.parts(p.Scale, p.Lower, edge+bar+between, bar)
	return c.close()
}
