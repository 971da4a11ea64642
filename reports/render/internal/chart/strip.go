package chart

import (
	"cmp"
	"math"
	"slices"
)

// Strip is a strip plot: it shows every measurement as a dot, with one row per group.
type Strip struct {
	Heading
	Scale  Scale // shared by all strips that are compared
	Rows   []Row
	Limits []Limit
}

// Row is one group of measurements.
type Row struct {
	Name   string
	Dots   []Dot
	Median *float64  // nil: not shown
	Bounds []float64 // the expected maximum of each measurement
}

// Dot is one measurement.
type Dot struct {
	MS        float64
	Title     string
	Exceeds   bool // the value exceeds its bound
	Uncounted bool // the value is excluded from the statistics
	Open      bool // the value is a lower bound
}

// Limit is a target value, drawn as a line across all rows.
type Limit struct {
	MS   float64
	Name string
}

// StripScale returns a scale for the rows and limits. It ignores limits far beyond all dots, which would squeeze the dots
// together.
func StripScale(rows []Row, limits []Limit) Scale {
	var values []float64
	for _, r := range rows {
		for _, d := range r.Dots {
			values = append(values, d.MS)
		}
		values = append(values, r.Bounds...)
	}
	const far = 4
	most := 0.0
	for _, v := range values {
		most = max(most, v)
	}
	for _, l := range limits {
		if len(values) == 0 || l.MS <= far*most {
			values = append(values, l.MS)
		}
	}
	return Fitting(values...)
}

// SVG draws it.
func (k Strip) SVG() string {
	const row = 40
	top := 4.0
	if len(k.Limits) > 0 {
		top = 20
	}
	bottom := top + float64(row*len(k.Rows))
	var c canvas
	c.open(k.Heading, bottom+axisHeight)
	c.axis(k.Scale, top, bottom, Time)
	for _, l := range k.Limits {
		k.limit(&c, l, bottom)
	}
	for i, r := range k.Rows {
		middle := top + float64(i*row) + row/2
		c.name(middle+4, r.Name)
		c.line("track", 0, middle, 100, middle, "")
		for _, b := range r.Bounds {
			x := k.Scale.at(b)
			c.line(string(Bound), x, middle-13, x, middle+13, "bound: "+Time(b))
		}
		if r.Median != nil {
			x := k.Scale.at(*r.Median)
			c.line(string(Median), x, middle-18, x, middle+18, "median: "+Time(*r.Median))
		}
		k.dots(&c, r.Dots, middle)
	}
	return c.close()
}

// limit draws a limit as a line, or as a label at the edge if it is off the scale.
func (k Strip) limit(c *canvas, l Limit, bottom float64) {
	x := k.Scale.at(l.MS)
	switch {
	case l.MS > k.Scale.hi:
		c.beside("limit end", 100, 12, 0, l.Name+" →")
		return
	case x > 55:
		c.beside("limit end", x, 12, -5, l.Name)
	default:
		c.beside("limit start", x, 12, 5, l.Name)
	}
	c.line(string(Target), x, 2, x, bottom, l.Name)
}

// dots draws the dots of a row, and offsets overlapping dots vertically.
func (k Strip) dots(c *canvas, dots []Dot, middle float64) {
	const near = 1.6 // per cent
	sorted := slices.SortedStableFunc(slices.Values(dots), func(a, b Dot) int { return cmp.Compare(a.MS, b.MS) })
	last := math.Inf(-1)
	together := 0
	for _, d := range sorted {
		x := k.Scale.at(d.MS)
		if x-last < near {
			together++
		} else {
			last = x
			together = 0
		}
		// Alternate above and below the middle, staying within the row.
		away := float64((together + 1) / 2 * 5)
		if together%2 == 1 {
			away = -away
		}
		paint := SeriesA
		switch {
		case d.Exceeds:
			paint = Failed
		case d.Open:
			paint = Unended
		case d.Uncounted:
			paint = Uncounted
		}
		c.mark(paint, x, middle+max(min(away, 14), -14), d.Title)
	}
}
