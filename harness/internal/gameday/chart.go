package gameday

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Charts are rendered on the server as SVG paths of 600 × 100 units, which the page stretches, so they work without JavaScript.
// A sentence below each chart summarizes it.
const (
	chartWidth  = 600.0
	chartHeight = 100.0
	minSpan     = time.Minute // a shorter chart would change its scale all the time
	recently    = 5           // seconds covered by the number next to a chart
)

// Latencies are drawn on a logarithmic scale between these.
const (
	minLatency = time.Millisecond / 2
	maxLatency = 10 * time.Second
)

// traffic adds the charts and statistics of client requests.
func (v *view) traffic(seconds []Second) {
	for _, path := range []string{"p50", "p99", "none", "failed", "acked"} {
		v.Paths[path] = ""
	}
	for _, text := range []string{"latency", "median", "errors", "rate"} {
		v.Texts[text] = cell{Text: "–", Tone: "muted"}
	}
	for _, text := range []string{"latency-said", "errors-said", "rate-said"} {
		v.Texts[text] = cell{Text: "nothing measured yet"}
	}
	v.Texts["rate-top"] = cell{}
	if len(seconds) == 0 {
		return
	}
	d := drawing{seconds: seconds, to: seconds[len(seconds)-1].At + time.Second}
	d.from = min(seconds[0].At, d.to-minSpan)
	span := "the last " + strings.TrimSuffix(spoken(d.to-d.from), " 00 s")
	v.latency(d, span)
	v.rates(d, span)
}

// drawing is consecutive seconds and the time that the chart spans.
type drawing struct {
	seconds  []Second
	from, to time.Duration
}

func (d drawing) x(at time.Duration) float64 {
	return chartWidth * float64(at-d.from) / float64(d.to-d.from)
}

// line returns an SVG path through the middle of each second, with gaps where the height is negative.
func (d drawing) line(height func(Second) float64) string {
	var path strings.Builder
	drawn := false
	for _, s := range d.seconds {
		h := height(s)
		if h >= 0 {
			move := "L"
			if !drawn {
				move = "M"
			}
			fmt.Fprintf(&path, "%s%.1f %.1f", move, d.x(s.At+time.Second/2), chartHeight-h)
			if !drawn {
				path.WriteString("h.01") // a single second is a dot
			}
		}
		drawn = h >= 0
	}
	return path.String()
}

// area returns an SVG path that is filled from the bottom to the height of each second.
func (d drawing) area(height func(Second) float64) string {
	var path strings.Builder
	fmt.Fprintf(&path, "M%.1f 100", d.x(d.seconds[0].At))
	for _, s := range d.seconds {
		fmt.Fprintf(&path, "V%.1fH%.1f", chartHeight-height(s), d.x(s.At+time.Second))
	}
	return path.String() + "V100z"
}

// latencyHeight is where a latency is on the chart, -1 if there is none.
func latencyHeight(l time.Duration) float64 {
	if l <= 0 {
		return -1
	}
	l = min(max(l, minLatency), maxLatency)
	return chartHeight * math.Log(float64(l)/float64(minLatency)) / math.Log(float64(maxLatency)/float64(minLatency))
}

// latency adds the chart of probe latencies.
func (v *view) latency(d drawing, span string) {
	v.Paths["p50"] = d.line(func(s Second) float64 { return latencyHeight(s.P50) })
	v.Paths["p99"] = d.line(func(s Second) float64 { return latencyHeight(s.P99) })
	v.Paths["none"] = d.area(func(s Second) float64 {
		if s.P99 > 0 {
			return 0
		}
		return chartHeight
	})
	none := 0
	slowest := time.Duration(0)
	for _, s := range d.seconds {
		slowest = max(slowest, s.P99)
		if s.P99 <= 0 {
			none++
		}
	}
	last := d.seconds[len(d.seconds)-1]
	v.Texts["latency"] = cell{Text: short(last.P99)}
	v.Texts["median"] = cell{Text: "median " + short(last.P50), Tone: "muted"}
	if last.P99 <= 0 {
		v.Texts["latency"] = cell{Text: "none", Tone: "violated"}
		v.Texts["median"] = cell{Text: "no write is acknowledged", Tone: "muted"}
	}
	said := fmt.Sprintf("99 %% of writes took at most %s in %s", short(slowest), span)
	switch {
	case slowest == 0:
		said = "no write was acknowledged in " + span
	case none > 0:
		said += fmt.Sprintf("; for %d s none was acknowledged", none)
	}
	v.Texts["latency-said"] = cell{Text: said}
}

// rates adds the charts of failed and acknowledged operations.
func (v *view) rates(d drawing, span string) {
	var acked, failed, most int64
	for _, s := range d.seconds {
		acked += s.Acked
		failed += s.Failed
		most = max(most, s.Acked)
	}
	top := roundUp(most)
	v.Paths["failed"] = d.area(func(s Second) float64 {
		if s.Failed == 0 {
			return 0
		}
		return max(4, chartHeight*float64(s.Failed)/float64(s.Acked+s.Failed)) // keep small error rates visible
	})
	v.Paths["acked"] = d.line(func(s Second) float64 { return chartHeight * float64(s.Acked) / float64(top) })
	v.Texts["rate-top"] = cell{Text: words.Number(top)}

	var lately Second
	last := d.seconds[max(0, len(d.seconds)-recently):]
	for _, s := range last {
		lately.Acked += s.Acked
		lately.Failed += s.Failed
	}
	if sum := lately.Acked + lately.Failed; sum > 0 {
		v.Texts["errors"] = cell{Text: percent(lately.Failed, sum), Tone: badIf(lately.Failed > 0)}
	}
	v.Texts["rate"] = cell{Text: words.Number(int64(math.Round(float64(lately.Acked) / float64(len(last))))), Tone: badIf(lately.Acked == 0)}
	v.Texts["errors-said"] = cell{Text: fmt.Sprintf("%s of %s failed in %s", words.Number(failed), words.Number(acked+failed), span)}
	v.Texts["rate-said"] = cell{Text: fmt.Sprintf("%s acknowledged in %s, with a peak of %s per second", words.Number(acked), span, words.Number(most))}
}

func badIf(bad bool) string {
	if bad {
		return "violated"
	}
	return ""
}

// roundUp rounds n up to 1, 2 or 5 times a power of ten.
func roundUp(n int64) int64 {
	for unit := int64(1); ; unit *= 10 {
		for _, step := range []int64{1, 2, 5} {
			if step*unit >= n {
				return step * unit
			}
		}
	}
}
