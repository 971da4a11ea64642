package chart_test

import (
	"encoding/xml"
	"errors"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
)

var heading = chart.Heading{ID: "x", Title: "a <title>", Description: "a & description"}

// sound is what every picture must be, whatever it was given: well-formed, without
// numbers that are none, and within its width.
func sound(t *testing.T, svg string) {
	t.Helper()
	d := xml.NewDecoder(strings.NewReader(svg))
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("%v in\n%s", err, svg)
		}
		if start, ok := token.(xml.StartElement); ok {
			for _, a := range start.Attr {
				if strings.Contains(a.Value, "NaN") || strings.Contains(a.Value, "Inf") {
					t.Errorf("%s of %s is %s", a.Name.Local, start.Name.Local, a.Value)
				}
			}
		}
	}
	for _, m := range regexp.MustCompile(`([-0-9.]+)%"`).FindAllStringSubmatch(svg, -1) {
		if v, err := strconv.ParseFloat(m[1], 64); err != nil || v < 0 || v > 100 {
			t.Errorf("%s %% lies outside of the picture", m[1])
		}
	}
}

func TestEmptyAndDegeneratePictures(t *testing.T) {
	nan, inf := math.NaN(), math.Inf(1)
	for name, svg := range map[string]string{
		"timeline":         chart.Timeline{Heading: heading}.SVG(),
		"timeline, a lane": chart.Timeline{Heading: heading, Lanes: []chart.Lane{{Name: "x", Bars: []chart.Bar{{From: 5, To: 3}, {Paint: chart.Step, Key: "1"}}}}}.SVG(),
		"timeline, outside": chart.Timeline{
			Heading: heading, From: 10, To: 20, Bands: []chart.Bar{{From: 0, To: 100}}, Lanes: []chart.Lane{{Bars: []chart.Bar{{From: 0, To: 5}, {From: 0, To: 15}, {From: 12, To: 99}}}},
			Flags: []chart.Key{{At: 1}, {At: 12, Key: "1"}, {At: 40}}, Moments: []chart.Key{{At: 3}, {At: 13}, {At: 33}},
		}.SVG(),
		"stack":         chart.Stack{Heading: heading, Scale: chart.StackScale(nil)}.SVG(),
		"stack, zeros":  chart.Stack{Heading: heading, Scale: chart.StackScale(nil), Rows: []chart.Whole{{Name: "x"}, {Parts: []chart.Part{{MS: 0}, {MS: -4}}}}}.SVG(),
		"stack, huge":   chart.Stack{Heading: heading, Scale: chart.StackScale([]chart.Whole{{Worst: 1e15}}), Rows: []chart.Whole{{Parts: []chart.Part{{MS: 1}, {MS: 1e15}}}}}.SVG(),
		"stack, no num": chart.Stack{Heading: heading, Scale: chart.Linear(nan, inf), Rows: []chart.Whole{{Parts: []chart.Part{{MS: nan}, {MS: inf}}}}}.SVG(),
		"strip":         chart.Strip{Heading: heading, Scale: chart.StripScale(nil, nil), Rows: []chart.Row{{}}}.SVG(),
		"strip, zeros":  strip([]chart.Row{{Dots: []chart.Dot{{}, {}, {}}}}, nil),
		"strip, one":    strip([]chart.Row{{Dots: []chart.Dot{{MS: 12}}}}, []chart.Limit{{MS: 1e9, Name: "far"}}),
		"strip, huge":   strip([]chart.Row{{Dots: []chart.Dot{{MS: 0}, {MS: 0.5}, {MS: 1}, {MS: 1e9}}, Bounds: []float64{7}}}, []chart.Limit{{MS: 3}}),
		"scatter":       chart.Scatter{Heading: heading}.SVG(),
		"scatter, one": chart.Scatter{
			Heading: heading, X: chart.Linear(1), Ticks: []float64{1}, Name: chart.Time,
			Clouds: []chart.Cloud{{Paint: chart.SeriesA, Points: []chart.XY{{X: 1, Y: 0}, {X: nan, Y: inf}}, Lines: []chart.Segment{{FromY: -50, ToY: 1e12}}}},
		}.SVG(),
	} {
		t.Run(name, func(t *testing.T) { sound(t, svg) })
	}
}

func strip(rows []chart.Row, limits []chart.Limit) string {
	return chart.Strip{Heading: heading, Scale: chart.StripScale(rows, limits), Rows: rows, Limits: limits}.SVG()
}

// A bar is where its time is: to scale.
func TestBarsAreToScale(t *testing.T) {
	svg := chart.Timeline{Heading: heading, From: 1000, To: 5000, Lanes: []chart.Lane{{Bars: []chart.Bar{{From: 2000, To: 3000, Paint: chart.Etcd}}}}}.SVG()
	if !strings.Contains(svg, `<rect class="bar etcd" x="25%" y="30" width="25%"`) {
		t.Errorf("1 s of 4 s, after the first, is drawn as\n%s", svg)
	}
}

func TestTime(t *testing.T) {
	for ms, want := range map[float64]string{0: "0", 0.25: "0.25 ms", 250: "250 ms", 1500: "1.5 s", 60e3: "1 min", 90e3: "1.5 min", 6 * 3600e3: "6 h", 3 * 24 * 3600e3: "3 d", 2345.678: "2.35 s"} {
		if got := chart.Time(ms); got != want {
			t.Errorf("%g ms is %q, want %q", ms, got, want)
		}
	}
}

// Whatever text and figures come, a picture is well-formed and all text is text.
func FuzzPictures(f *testing.F) {
	f.Add(`"><script>`, int64(3), int64(9), 4.5)
	f.Add("\x00\xff]]>", int64(-1), int64(math.MaxInt64), math.Inf(-1))
	f.Fuzz(func(t *testing.T, text string, from, to int64, v float64) {
		h := chart.Heading{ID: text, Title: text, Description: text}
		for _, svg := range []string{
			chart.Timeline{
				Heading: h, From: from, To: to, Lanes: []chart.Lane{{Name: text, Bars: []chart.Bar{{From: from, To: to, Paint: chart.Paint(text), Key: text, Title: text}}}},
				Flags: []chart.Key{{At: to, Key: text, Title: text}}, Moments: []chart.Key{{At: from, Key: text, Title: text}},
			}.SVG(),
			chart.Stack{Heading: h, Scale: chart.Linear(v), Rows: []chart.Whole{{Name: text, Note: text, Worst: v, Parts: []chart.Part{{Paint: chart.PhaseA, MS: v, Title: text}}}}}.SVG(),
			strip([]chart.Row{{Name: text, Dots: []chart.Dot{{MS: v, Title: text}}, Median: &v, Bounds: []float64{v}}}, []chart.Limit{{MS: v, Name: text}}),
		} {
			if strings.Contains(svg, "<script") {
				t.Errorf("text became an element:\n%s", svg)
			}
			if strings.ToValidUTF8(text, "") == text && !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r == 0xFFFE || r == 0xFFFF }) {
				sound(t, svg)
			}
		}
	})
}
