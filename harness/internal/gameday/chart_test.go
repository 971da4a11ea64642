package gameday

import (
	"testing"
	"time"
)

func TestCharts(t *testing.T) {
	v := viewOfWall(Wall{Traffic: []Second{
		{At: 10 * time.Second, Acked: 100, P50: time.Millisecond, P99: 10 * time.Millisecond},
		{At: 11 * time.Second, Acked: 90, Failed: 10, P50: time.Millisecond, P99: 20 * time.Second},
		{At: 12 * time.Second, Failed: 4},
		{At: 13 * time.Second, Acked: 30, Failed: 1, P50: 2 * time.Millisecond, P99: 4 * time.Millisecond},
	}})
	for path, want := range map[string]string{
		// The last second ends at the right, and a minute is the least that is shown.
		"p99":    "M565.0 69.8h.01L575.0 0.0M595.0 79.0h.01",
		"none":   "M560.0 100V100.0H570.0V100.0H580.0V0.0H590.0V100.0H600.0V100z",
		"failed": "M560.0 100V100.0H570.0V90.0H580.0V0.0H590.0V96.0H600.0V100z",
		"acked":  "M565.0 0.0h.01L575.0 10.0L585.0 100.0L595.0 70.0",
	} {
		if got := v.Paths[path]; got != want {
			t.Errorf("%s is drawn %s, want %s", path, got, want)
		}
	}
	for slot, want := range map[string]string{
		"latency": "4.0 ms", "median": "median 2.0 ms", "errors": "6.4 %", "rate": "55", "rate-top": "100",
		"latency-said": "99 % of writes took at most 20 s in the last 1 min; for 1 s none was acknowledged",
		"errors-said":  "15 of 235 failed in the last 1 min",
		"rate-said":    "220 acknowledged in the last 1 min, with a peak of 100 per second",
	} {
		if got := v.Texts[slot].Text; got != want {
			t.Errorf("%s is %q, want %q", slot, got, want)
		}
	}
}

func TestChartsOfNothing(t *testing.T) {
	v := viewOfWall(Wall{})
	for name, d := range v.Paths {
		if d != "" {
			t.Errorf("%s is drawn %s", name, d)
		}
	}
	if got := v.Texts["latency-said"].Text; got != "nothing measured yet" {
		t.Error(got)
	}
	v = viewOfWall(Wall{Traffic: []Second{{At: time.Second, Failed: 3}}})
	if got := v.Texts["latency-said"].Text; got != "no write was acknowledged in the last 1 min" {
		t.Error(got)
	}
	if v.Texts["latency"].Text != "none" || v.Texts["errors"].Text != "100 %" || v.Texts["rate"].Tone != "violated" {
		t.Errorf("%+v", v.Texts)
	}
	v = viewOfWall(Wall{Traffic: []Second{{At: time.Second}}})
	if v.Texts["errors"].Text != "–" {
		t.Errorf("of no operation there is a share that failed: %+v", v.Texts["errors"])
	}
}
