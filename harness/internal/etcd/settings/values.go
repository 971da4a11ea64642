package settings

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// same reports whether two values mean the same, such as "true" and "1", or lists in another order.
func same(a, b string) bool {
	x, errA := strconv.ParseBool(a)
	y, errB := strconv.ParseBool(b)
	if errA == nil && errB == nil {
		return x == y
	}
	if m, ok := number(a); ok {
		n, ok := number(b)
		return ok && m == n
	}
	return slices.Equal(list(a), list(b))
}

// number parses an integer, or a duration as nanoseconds, because the configuration file has durations in that form.
func number(value string) (n int64, ok bool) {
	if n, err := strconv.ParseInt(value, 0, 64); err == nil {
		return n, true
	}
	d, err := time.ParseDuration(value)
	return int64(d), err == nil
}

func numbers(was, is string) (old, now int64) {
	old, _ = number(was)
	now, _ = number(is)
	return old, now
}

func list(value string) []string {
	return slices.Sorted(slices.Values(strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })))
}

func switchedOn(_, is string) bool  { return same(is, "true") }
func switchedOff(_, is string) bool { return same(is, "false") }

func smaller(was, is string) bool {
	old, now := numbers(was, is)
	return now < old
}

// longer reports whether an interval or a limit has grown, or is switched off. 0 means off.
func longer(was, is string) bool {
	old, now := numbers(was, is)
	return old > 0 && (now > old || now <= 0)
}

// longerRetention reports whether the compaction retention has grown or was disabled. It reads a bare number as hours, which
// also compares revision counts correctly.
func longerRetention(was, is string) bool {
	hours := func(value string) float64 {
		if d, err := time.ParseDuration(value); err == nil {
			return d.Hours()
		}
		n, _ := strconv.ParseFloat(value, 64)
		return n
	}
	return hours(was) > 0 && (hours(is) > hours(was) || hours(is) <= 0)
}

// lessRoom reports whether a quota has shrunk or was disabled. A negative value disables it, and so in practice does 1 TiB or
// more.
func lessRoom(was, is string) bool {
	old, now := numbers(was, is)
	off := func(quota int64) bool { return quota < 0 || quota >= 1<<40 }
	return !off(old) && (off(now) || cmp.Or(now, harness.QuotaDefault) < cmp.Or(old, harness.QuotaDefault))
}

// wider reports whether an allowlist permits more than before. An empty list allows everything, and so does "*".
func wider(was, is string) bool {
	old := list(was)
	added := slices.ContainsFunc(list(is), func(name string) bool { return !slices.Contains(old, name) })
	return was != "" && was != "*" && (added || is == "")
}

var loopback = lazyregexp.New(`//(localhost|127\.0\.0\.1|\[::1\]):`)

// Loopback reports whether a URL is reachable only from its own host. Other addresses in 127/8 do not count, because the
// process runtime assigns them to hosts.
func Loopback(url string) bool { return loopback.MatchString(url) }

// morePlain reports whether the new listen URLs allow wider access without TLS. The levels are nobody, the host itself, and
// other hosts.
func morePlain(was, is string) bool {
	reach := func(urls string) (widest int) {
		for _, url := range list(urls) {
			if plain := strings.HasPrefix(url, "http://"); (plain && Loopback(url)) || strings.HasPrefix(url, "unix:") {
				widest = max(widest, 1)
			} else if plain {
				widest = 2
			}
		}
		return widest
	}
	return reach(is) > reach(was)
}
