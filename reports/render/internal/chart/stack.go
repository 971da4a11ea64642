package chart

// Stack is a horizontal stacked bar chart.
type Stack struct {
	Heading
	Scale Scale // shared by all stacks that are compared
	Rows  []Whole
}

// Whole is one bar.
type Whole struct {
	Name  string
	Parts []Part
	Worst float64 // the largest measured total; 0 hides it
	Note  string  // the label at the end of the bar
}

// Part is one segment of a bar.
type Part struct {
	Paint Paint
	MS    float64
	Title string
}

// StackScale returns a scale that fits all the bars and their notes.
func StackScale(all []Whole) Scale {
	most := 0.0
	for _, w := range all {
		most = max(most, w.total(), w.Worst)
	}
	const bars = 0.78 // the rest is for the notes
	return Linear(most / bars)
}

func (w Whole) total() float64 {
	total := 0.0
	for _, p := range w.Parts {
		total += max(p.MS, 0)
	}
	return total
}

// SVG draws it.
func (k Stack) SVG() string {
	const row, bar = 34, 20
	bottom := float64(row*len(k.Rows)) + 4
	var c canvas
	c.open(k.Heading, bottom+axisHeight)
	c.axis(k.Scale, 0, bottom, Time)
	for i, whole := range k.Rows {
		y := float64(i*row) + (row-bar)/2 + 2
		c.name(y+bar/2+4, whole.Name)
		c.parts(k.Scale, whole.Parts, y, bar)
		end := k.Scale.at(whole.total())
		if whole.Worst > 0 {
			at := k.Scale.at(whole.Worst)
			c.line("whisker", end, y+bar/2, at, y+bar/2, "")
			c.line(string(Worst), at, y+2, at, y+bar-2, "worst: "+Time(whole.Worst))
			end = max(end, at)
		}
		c.beside("note start", end, y+bar/2+4, 7, whole.Note)
	}
	return c.close()
}

// parts draws the parts of a bar one after the other.
func (c *canvas) parts(s Scale, parts []Part, y, height float64) {
	begins := 0.0
	for _, p := range parts {
		if p.MS <= 0 {
			continue
		}
		x := s.at(begins)
		begins += p.MS
		c.rect("bar "+string(p.Paint), x, y, s.at(begins)-x, height, p.Title)
	}
}
