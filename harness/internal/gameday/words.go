package gameday

import (
	"fmt"
	"strings"
	"time"
)

// The formats of live timers. page.js implements the same formats.
const (
	countFor   = "for"   // "for 2 min 05 s", since a moment
	countAgo   = "ago"   // "2 min 05 s ago"
	countIn    = "in"    // "in 42 s", until a moment
	countClock = "clock" // "7:42", since a moment
	countLeft  = "left"  // "22:18", until a moment
)

// running formats the time at, relative to now, in the format count. It returns "" if count is empty.
func running(count string, at, now time.Duration) string {
	switch past := now - at; count {
	case "":
		return ""
	case countFor:
		return "for " + spoken(past)
	case countAgo:
		if past < 5*time.Second {
			return "just now"
		}
		return spoken(past) + " ago"
	case countIn:
		if past > -time.Second {
			return "at any moment"
		}
		return "in " + spoken(-past)
	case countClock:
		return digits(past)
	default:
		return digits(-past)
	}
}

// spoken writes a duration in words, in whole seconds: "47 s", "2 min 05 s", "1 h 04 min".
func spoken(d time.Duration) string {
	s := int64(max(d, 0) / time.Second)
	switch {
	case s < 60:
		return fmt.Sprintf("%d s", s)
	case s < 3600:
		return fmt.Sprintf("%d min %02d s", s/60, s%60)
	default:
		return fmt.Sprintf("%d h %02d min", s/3600, s/60%60)
	}
}

// digits writes a duration as a clock does, in whole seconds: "7:42", "1:07:42".
func digits(d time.Duration) string {
	s := int64(max(d, 0) / time.Second)
	if s < 3600 {
		return fmt.Sprintf("%d:%02d", s/60, s%60)
	}
	return fmt.Sprintf("%d:%02d:%02d", s/3600, s/60%60, s%60)
}

// short writes a duration with two significant figures.
func short(d time.Duration) string {
	ms := float64(d) / float64(time.Millisecond)
	switch {
	case ms < 9.95:
		return fmt.Sprintf("%.1f ms", ms)
	case ms < 999.5:
		return fmt.Sprintf("%.0f ms", ms)
	case ms < 9950:
		return fmt.Sprintf("%.1f s", ms/1000)
	default:
		return fmt.Sprintf("%.0f s", ms/1000)
	}
}

// percent formats part/whole as a percentage. It never rounds to "0 %" or "100 %".
func percent(part, whole int64) string {
	switch share := 100 * float64(part) / float64(whole); {
	case part == 0:
		return "0 %"
	case share < 0.1:
		return "< 0.1 %"
	case share < 9.95:
		return fmt.Sprintf("%.1f %%", share)
	case part < whole:
		return fmt.Sprintf("%.0f %%", min(share, 99))
	default:
		return "100 %"
	}
}

// list joins names with commas, or returns none if there are no names.
func list(names []string, none string) string {
	if len(names) == 0 {
		return none
	}
	return strings.Join(names, ", ")
}
