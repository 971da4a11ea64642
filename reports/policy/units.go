package policy

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Duration is a time.Duration with a short text form, such as "30m" or "12h".
type Duration time.Duration

// String leaves out zero parts: "24h", not "24h0m0s".
func (d Duration) String() string {
	text := time.Duration(d).String()
	for _, nothing := range []string{"m0s", "h0m"} {
		if strings.HasSuffix(text, nothing) {
			text = text[:len(text)-2]
		}
	}
	return text
}

// Words formats d for people, omitting zero parts: "24 h", "1 h 30 min", "1.5 s". From three days on it uses days, as drill
// reports do.
func (d Duration) Words() string {
	left := time.Duration(d)
	if left < time.Second {
		return fmt.Sprintf("%d ms", left.Milliseconds())
	}
	var parts []string
	if d >= 3*day {
		parts = append(parts, fmt.Sprintf("%d days", int64(d/day)))
		left %= time.Duration(day)
	}
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{time.Hour, "h"}, {time.Minute, "min"}} {
		if n := left / unit.length; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, unit.name))
			left %= unit.length
		}
	}
	if left > 0 {
		parts = append(parts, strconv.FormatFloat(float64(left)/float64(time.Second), 'f', -1, 64)+" s") // Seconds would round twice
	}
	return strings.Join(parts, " ")
}

// Roughly is an estimate without false precision: "40 s", "18 min", "7.5 days".
func (d Duration) Roughly() string { return words.Roughly(time.Duration(d)) }

// MarshalText prints it as UnmarshalText reads it.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads what time.ParseDuration reads, and days before it, as in "7d" and "1d12h". A negative time is
// an error.
func (d *Duration) UnmarshalText(text []byte) error {
	rest := string(text)
	whole := time.Duration(0)
	if days, after, found := strings.Cut(rest, "d"); found {
		n, err := strconv.ParseFloat(days, 64)
		if err != nil || math.IsNaN(n) || n < 0 || n > 1e5 {
			return notADuration(text)
		}
		whole = time.Duration(n * float64(24*time.Hour))
		rest = after
		if rest == "" {
			rest = "0s"
		}
	}
	parsed, err := time.ParseDuration(rest)
	if err != nil || parsed > math.MaxInt64-whole {
		return notADuration(text)
	}
	if parsed < 0 {
		return fmt.Errorf("%q: a duration cannot be negative here", text)
	}
	*d = Duration(whole + parsed)
	return nil
}

func notADuration(text []byte) error {
	return fmt.Errorf("%q is not a duration, such as 90s, 30m, 12h or 7d", text)
}

// Size is a number of bytes, read as people write it, "256MiB", and kept in
// JSON as a number.
type Size int64

func (s Size) String() string { return words.Bytes(int64(s)) }

// ParseSize reads "256MiB", "4 GiB" or "1048576".
func ParseSize(text string) (Size, error) {
	if strings.Contains(text, ",") { // ParseBytes ignores commas, and would read 1,5GiB as 15 GiB
		return 0, fmt.Errorf("%q has a comma: write 1.5GiB", text)
	}
	n, err := humanize.ParseBytes(text)
	if err != nil || n > 1<<50 {
		return 0, fmt.Errorf("%q is not a size, such as 256MiB or 4GiB", text)
	}
	return Size(n), nil
}

// UnmarshalJSON reads a number of bytes, or a text as ParseSize does.
func (s *Size) UnmarshalJSON(data []byte) error {
	var n int64
	if json.Unmarshal(data, &n) == nil {
		if n < 0 {
			return fmt.Errorf("%d is not a size", n)
		}
		*s = Size(n)
		return nil
	}
	var text string
	if err := json.Unmarshal(data, &text); err != nil {
		return fmt.Errorf("%s is not a size, such as 256MiB", data)
	}
	parsed, err := ParseSize(text)
	if err == nil {
		*s = parsed
	}
	return err
}
