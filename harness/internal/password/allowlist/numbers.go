package allowlist

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxDigits is the length of the longest number that is shown without being known.
const maxDigits = 5

// numberIn returns the time, address, version or quantity with which a text begins.
func (v *Vocabulary) numberIn(text string) (t token, ok bool) {
	endsWord := func(n int) bool { return n > 0 && wordLength(text[n:]) == 0 }
	if n := digitsIn(text); n < minDenied && (n == len(text) || strings.IndexByte(`"')]},;`, text[n]) >= 0) { // only for speed
		return token{kind: number, length: n}, true
	}
	if n := shapeLength(text, "0xhhhh", "0xhhh", "0xhh"); endsWord(n) { // an offset in a stack trace
		return token{kind: number, length: n}, true
	}
	if n := shapeLength(text, "0000hhhhhhhhhhhh-0000hhhhhhhhhhhh", "00000000hhhhhhhh"); endsWord(n) { // etcd's logs and snapshots
		return anchorOf(n), true
	}
	if n := v.timeLength(text); endsWord(n) {
		return anchorOf(n), true
	}
	if n := dottedLength(text); endsWord(n) {
		return anchorOf(n), true
	}
	n := quantityLength(text)
	switch {
	case !endsWord(n):
		return token{}, false
	case n > maxDigits, n >= minDenied && v.words[text[:n]] >= added: // such as a member's port
		return anchorOf(n), true
	case n < len(text):
		if t, ok := v.nameIn(text, n); ok {
			return t, true
		}
	}
	return token{kind: number, length: n}, true
}

func digitsIn(text string) (n int) {
	for n < len(text) && '0' <= text[n] && text[n] <= '9' {
		n++
	}
	return n
}

// hasShape reports whether a text begins like a shape, in which 9 stands for a digit, and h for a hexadecimal one.
func hasShape(text, shape string) bool {
	if len(text) < len(shape) {
		return false
	}
	for i := range len(shape) {
		b := text[i]
		isDigit := '0' <= b && b <= '9'
		if b != shape[i] && (shape[i] != '9' || !isDigit) && (shape[i] != 'h' || (!isDigit && (b < 'a' || b > 'f'))) {
			return false
		}
	}
	return true
}

// shapeLength returns the length of the first shape that a text has, or 0.
func shapeLength(text string, shapes ...string) int {
	if i := slices.IndexFunc(shapes, func(shape string) bool { return hasShape(text, shape) }); i >= 0 {
		return len(shapes[i])
	}
	return 0
}

// timeLength returns the length of the date and the time of day with which a text begins, or 0.
func (v *Vocabulary) timeLength(text string) int {
	digits := digitsIn(text)
	n := shapeLength(text, "2099-99-99", "2099/99/99", "99:99:99")
	if digits >= len("20060102") {
		n = v.recentLength(text[:digits])
	}
	if n == 0 {
		return 0
	}
	if n < len(text) && strings.IndexByte("T_-", text[n]) >= 0 {
		if clock := shapeLength(text[n+1:], "99:99:99", "99-99-99", "999999", "99:99", "99-99", "9999"); clock > 0 {
			n += 1 + clock
		}
	}
	n += fractionLength(text[n:])
	return n + shapeLength(text[n:], "Z", "+99:99", "-99:99", "+9999", "-9999")
}

// recentLength returns the length of a number if it is a time near that of the drill, as in the name of a backup, and otherwise 0.
func (v *Vocabulary) recentLength(digits string) int {
	var at time.Time
	before := time.Hour
	switch len(digits) {
	case 10, 13, 19: // Unix time in seconds, milliseconds or nanoseconds
		seconds, _ := strconv.ParseInt(digits[:10], 10, 64) // these are digits
		at = time.Unix(seconds, 0)
	case 8, 12, 14:
		at, _ = time.Parse("20060102150405"[:len(digits)], digits) // the zero time is not recent
		before = 90 * 24 * time.Hour
	}
	if at.Before(v.now.Add(-before)) || at.After(v.now.Add(15*time.Hour)) { // a local time may be that far ahead
		return 0
	}
	return len(digits)
}

func fractionLength(text string) int {
	if strings.HasPrefix(text, ".") {
		if n := digitsIn(text[1:]); n > 0 && n <= len("123456789") {
			return 1 + n
		}
	}
	return 0
}

// dottedLength returns the length of the version or the IPv4 address with which a text begins, or 0.
func dottedLength(text string) (n int) {
	groups := 0
	for at := 0; groups < 4; at = n + 1 {
		digits := digitsIn(text[at:])
		if digits == 0 || digits > 3 {
			break
		}
		groups++
		n = at + digits
		if !strings.HasPrefix(text[n:], ".") {
			break
		}
	}
	if groups < 3 {
		return 0
	}
	return n
}

// addressIn returns the IPv6 address with which a text begins, if it is abbreviated. Any other may be a key.
func addressIn(text string) (t token, ok bool) {
	text = text[:min(len(text), maxWord)]
	candidate := text[:len(text)-len(strings.TrimLeft(text, "0123456789abcdef:"))]
	if len(candidate) < minUnknown || !strings.Contains(candidate, "::") {
		return token{}, false
	}
	_, err := netip.ParseAddr(candidate)
	return anchorOf(len(candidate)), err == nil
}

var units = strings.Fields("s ms us µs ns m min h d k K kB KB Ki KiB M MB Mi MiB G GB Gi GiB T TB TiB B st nd rd th")

// quantityLength returns the length of the number, size or duration with which a text begins, or 0. A duration may have several
// parts, as 1m30.5s does.
func quantityLength(text string) (n int) {
	for range 3 {
		digits := digitsIn(text[n:])
		if digits == 0 || digits > maxDigits || (n > 0 && digits > 2) {
			break
		}
		n += digits
		n += fractionLength(text[n:])
		unit := n
		for n < len(text) && classes[text[n]] == inWord && text[n] > '9' && text[n] != ellipsis[0] && n-unit < 4 {
			n++
		}
		if n > unit && !slices.Contains(units, text[unit:n]) {
			return 0
		}
		if last := text[n-1]; digits > 2 || (last != 'h' && last != 'm') {
			break
		}
	}
	return n
}
