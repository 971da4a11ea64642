package chart

import (
	"strings"
	"unicode"
)

// The heights of a lane with a label, in pixels.
const (
	labelledHeight = 24
	thinBarHeight  = 5
)

// minWideWidth is the width of a chart on the smallest screen that shows the wide layout.
const minWideWidth = 470

// labelledLane draws thin bars, and the lane's label above them.
func (t Timeline) labelledLane(c *canvas, s Scale, lane Lane, y float64) {
	baseline := y + 6
	c.name(baseline+4, lane.Name)

	left, right := 100.0, 0.0
	for _, b := range lane.Bars {
		if x, width, ok := t.place(s, b); ok {
			c.rect("bar "+string(b.Paint), x, baseline+5, width, thinBarHeight, b.Title)
			left = min(left, x)
			right = max(right, x+width)
		}
	}
	if left > right { // no bar is visible
		left = 0
	}

	c.label("wide-only", minWideWidth, left, right, baseline, lane.Label)
	c.label("narrow-only", narrow, left, right, baseline, lane.Label)
}

// label draws a text that starts at left. If the chart's width leaves no room for that, the text ends at right or beyond it.
func (c *canvas) label(class string, width, left, right, y float64, text string) {
	text = shortened(text, width)
	length := 100 * labelWidth(text) / width
	if left+length <= 100 {
		c.text("label start "+class, left, y, text)
	} else {
		c.text("label end "+class, max(right, length), y, text)
	}
}

// shortened drops the last words of a label until it fits a width. It cuts the first word only if that alone is too long.
func shortened(text string, width float64) string {
	if labelWidth(text) <= width {
		return text
	}

	const ellipsis = " …"
	for labelWidth(text+ellipsis) > width {
		if space := strings.LastIndex(text, " "); space > 0 {
			text = text[:space]
		} else {
			letters := []rune(text)
			text = string(letters[:len(letters)-1])
		}
	}
	return text + ellipsis
}

// labelWidth estimates the width of a label in pixels. Its font is monospaced, but other scripts and symbols may be twice as wide.
func labelWidth(text string) (pixels float64) {
	const letter = 6.7
	for _, r := range text {
		pixels += letter
		if r > unicode.MaxLatin1 {
			pixels += letter
		}
	}
	return pixels
}
