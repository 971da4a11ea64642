package words

import (
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
)

// Number returns a number with commas between the thousands.
func Number[N int | int64](n N) string { return humanize.Comma(int64(n)) }

// Bytes returns a size as in "1.5 MiB".
func Bytes(n int64) string { return humanize.IBytes(uint64(max(n, 0))) }

// Count returns a number with its noun: "1 key", "2,000 keys".
func Count[N int | int64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Number(n) + " " + noun + "s"
}

// Seconds returns a duration as in "1.50 s".
func Seconds(d time.Duration) string { return fmt.Sprintf("%.2f s", d.Seconds()) }

// Roughly returns an age or an estimate without false precision: "40 s", "18 min", "26.5 h", "7.5 days". Up to three
// days it counts hours, because a usual limit for the age of a backup is 26h.
func Roughly(d time.Duration) string {
	switch {
	case d < 90*time.Second:
		return fmt.Sprintf("%.0f s", math.Ceil(d.Seconds()))
	case d < 2*time.Hour:
		return fmt.Sprintf("%.0f min", math.Round(d.Minutes()))
	case d < 72*time.Hour:
		return fmt.Sprintf("%.1f h", d.Hours())
	}
	return fmt.Sprintf("%.1f days", d.Hours()/24)
}

// And joins names as in "m1, m4 and m5".
func And(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// Few joins the first names of a list of total names, as in "m1, m2 and 3 more".
func Few(names []string, limit, total int) string {
	shown := names[:min(limit, len(names))]
	if len(shown) > 0 && total > len(shown) {
		return fmt.Sprintf("%s and %d more", strings.Join(shown, ", "), total-len(shown))
	}
	return strings.Join(shown, ", ")
}

// Capital returns a text with its first letter in upper case.
func Capital(text string) string {
	_, first := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:first]) + text[first:]
}

// Clip cuts a text to at most limit characters, of which the last is "…" if something was cut.
func Clip(text string, limit int) string {
	if letters := []rune(text[:min(len(text), utf8.UTFMax*(limit+1))]); len(letters) > limit {
		return string(letters[:limit-1]) + "…"
	}
	return text
}

// ClipMiddle shortens a text to at most limit characters by cutting out the middle. The end is kept because it has a command's
// operands, or a message's reason.
func ClipMiddle(text string, limit int) string {
	letters := []rune(text)
	if len(letters) <= limit {
		return text
	}
	return string(letters[:limit/2]) + "…" + string(letters[len(letters)-(limit-1)/2:])
}

// FirstLine returns the first line of a text.
func FirstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// LastLine returns the last line of a program's output, which usually says why it exited.
func LastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndexByte(text, '\n')+1:]
}
