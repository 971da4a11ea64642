package chart

import (
	"fmt"
	"html"
)

// Form is the shape in which a Paint is drawn.
type Form int

// The forms.
const (
	AsBar  Form = iota // a period of time
	AsBand             // a period shaded across all lanes
	AsLine             // a vertical line
	AsMark             // a point
	AsFit              // a computed line
	AsHost             // a host with etcd in it
)

// Swatch returns the small SVG sample for a legend entry.
func Swatch(form Form, p Paint) string {
	class := html.EscapeString(string(p))
	var inner string
	switch form {
	case AsBar:
		inner = fmt.Sprintf(`<rect class="bar %s" x="1" y="2" width="20" height="10"/>`, class)
	case AsBand:
		inner = fmt.Sprintf(`<rect class="band %s" x="1" y="0" width="20" height="14"/>`, class)
	case AsLine:
		inner = fmt.Sprintf(`<line class="%s" x1="11" y1="0" x2="11" y2="14"/>`, class)
	case AsMark:
		x, y := 11, 7
		if p == Strike {
			// The flag shape's origin is its top left corner, not its centre.
			x = 6
			y = 2
		}
		inner = fmt.Sprintf(`<path class="%s" transform="translate(%d %d)" d="%s"/>`, class, x, y, p.shape())
	case AsFit:
		inner = fmt.Sprintf(`<line class="fit %s" x1="0" y1="7" x2="22" y2="7"/>`, class)
	case AsHost:
		inner = fmt.Sprintf(`<rect class="bar %s" x="1" y="1" width="20" height="12"/><rect class="bar %s" x="1" y="4" width="20" height="6"/>`, Powered, class)
	}
	return `<svg class="swatch" width="22" height="14" aria-hidden="true" focusable="false">` + inner + `</svg>`
}
