package sections

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// human formats milliseconds with about three significant digits.
func human(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", ms)
	case d < 100*time.Second:
		return words.Seconds(d)
	}
	d = d.Round(time.Second)
	return fmt.Sprintf("%d min %02d s", d/time.Minute, d%time.Minute/time.Second)
}

// roughly formats milliseconds with about two significant digits.
func roughly(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	switch {
	case d < 10*time.Second:
		return strings.TrimSuffix(fmt.Sprintf("%.1f", max(d.Seconds(), 0.1)), ".0") + " s"
	case d < 100*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	}
	return human(ms)
}

// cell formats milliseconds. 0 means that nothing was seen.
func cell(ms int64) string {
	if ms == 0 {
		return "–"
	}
	return human(ms)
}

// Limit formats a chosen duration, such as a deadline, without needless digits.
func Limit(d time.Duration) string {
	if d%time.Second == 0 {
		return fmt.Sprintf("%d s", d/time.Second)
	}
	return fmt.Sprintf("%g s", d.Seconds())
}

// secondsAt formats an offset, to the millisecond.
func secondsAt(ms int64) string { return fmt.Sprintf("%.3f s", float64(ms)/1000) }

// sizeCell formats bytes. 0 means that the size is not known.
func sizeCell(bytes int64) string {
	if bytes <= 0 {
		return "–"
	}
	return words.Bytes(bytes)
}

// bound returns the prefix of a lower bound.
func bound(atLeast bool) string {
	if atLeast {
		return "≥ "
	}
	return ""
}

// median formats a median. A median of 0 is "none".
func median(m reports.Median, show func(int64) string) string {
	if m.Of == 0 {
		return "not observed"
	}
	text := "none"
	switch {
	case m.Value > 0:
		text = show(m.Value)
	case m.Most > 0:
		text += ", at most " + show(m.Most)
	}
	return bound(m.AtLeast) + text
}

// onHosts says where something happened, if it is known.
func onHosts(hosts []string) string {
	if len(hosts) == 0 {
		return ""
	}
	return " on " + strings.Join(hosts, ", ")
}

func orUnknown(version string) string { return cmp.Or(version, "of unknown version") }

// oneLine returns a text on one line, cut to a number of characters.
func oneLine(text string, maxLength int) string {
	return words.Clip(strings.Join(strings.Fields(text), " "), maxLength)
}
