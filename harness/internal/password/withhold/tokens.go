package withhold

import (
	"net/netip"
	"strings"
	"unicode/utf8"
)

// wideSymbol is the first of the three bytes of Unicode's punctuation, arrows and boxes.
const wideSymbol = 0xe2

var isWordByte = func() (is [256]bool) {
	for b := range is {
		is[b] = isDigit(byte(b)) || isUpper(byte(b)) || isLower(byte(b)) || (b >= 0x80 && b != wideSymbol)
	}
	return is
}()

func isDigit(b byte) bool  { return '0' <= b && b <= '9' }
func isUpper(b byte) bool  { return 'A' <= b && b <= 'Z' }
func isLower(b byte) bool  { return 'a' <= b && b <= 'z' }
func isJoiner(r rune) bool { return r == '-' || r == '_' || r == '.' }
func isSymbol(r rune) bool { return (r < 0x80 && !isWordByte[r]) || ('\u2000' <= r && r < '\u3000') }

func digitsIn(text string) (n int) {
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	return n
}

func wordLength(text string) (n int) {
	for n < len(text) && isWordByte[text[n]] && text[n] < utf8.RuneSelf {
		n++
	}
	if n == len(text) || !isWordByte[text[n]] {
		return n
	}
	for end := scriptLength(text); n < end && isWordByte[text[n]]; {
		n++
	}
	return n
}

// endsWord reports whether a word ends after the first n bytes of a text, of which the last is ASCII.
func endsWord(text string, n int) bool {
	return n == len(text) || !isWordByte[text[n]] || (text[n] >= utf8.RuneSelf && scriptLength(text[n-1:]) == 1)
}

// token is a part of the text between two blanks: a word, a number or a run of symbols.
type token struct {
	length, unknown int // in bytes
	// allowance is positive for an anchor, which stays even next to a secret. That many symbols on each side may be its
	// punctuation. It grows with the length, because a short word also occurs in random text.
	allowance int
}

const (
	minAnchor    = 3 // bytes
	maxAllowance = 5
	maxDigits    = 5   // of a number that is shown without being known, even among other unknown characters
	maxLone      = 11  // digits of a number that is shown if it stands alone, such as a size in bytes
	ellipsis     = "…" // marks where a text was cut
)

func anchor(length int, s standing) token {
	if s == name {
		return token{length: length, allowance: maxAllowance}
	}
	return token{length: length, allowance: min(max(1, length-2), maxAllowance)}
}

// tokenAt returns the token that begins at an offset.
func (v *vocabulary) tokenAt(field string, at int) token {
	text := field[at:]
	n := wordLength(text)
	if n == 0 {
		return symbolsIn(text)
	}
	if length := v.formLength(text, n); length > 0 {
		return anchor(length, added)
	}
	if length, s := v.nameIn(text, n); s >= common {
		return anchor(length, s)
	}

	word := text[:n]
	s := v.standingOf(word)
	if isDigit(word[0]) && (s < added || n < minDenied) {
		switch length := quantity.lengthIn(text); {
		case length == 0 || !endsWord(text, length):
		case length > maxDigits:
			return anchor(length, added)
		default:
			return token{length: length}
		}
	}
	switch {
	case s == name, s >= common && n >= minAnchor, s == absent && (v.isCamelCase(word) || v.isCut(field[:at], word, text[n:])):
		return anchor(n, s)
	case s >= common && n == 2 && !isUpper(word[0]):
		return token{length: n}
	case s == denied, n >= minAnchor && strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != word && strings.ToUpper(word) != word:
		return token{length: n, unknown: max(n, minUnknown)} // also a part of a chosen password, as in Zq7-Winter
	}
	return token{length: n, unknown: n}
}

// symbolsIn returns the token of a text that does not begin with a word.
func symbolsIn(text string) token {
	for n := range len(text) {
		mark := 0
		switch text[n] {
		case wideSymbol:
			mark = min(len(ellipsis), len(text)-n)
		case '[', '*', '\\', '\x1b':
			mark = marks.lengthIn(text[n:])
		}
		if n == 0 && mark > 0 {
			return anchor(mark, added)
		}
		if mark > 0 || isWordByte[text[n]] {
			return token{length: n, unknown: n}
		}
	}
	return token{length: len(text), unknown: len(text)}
}

// formLength returns the length of the time, version or address with which a text begins, or 0. word is that of its first word.
func (v *vocabulary) formLength(text string, word int) int {
	if word <= 4 && strings.HasPrefix(text[word:], ":") && strings.Contains(text[:min(len(text), maxWord)], "::") { // other groups may be a key
		address := text[:len(text)-len(strings.TrimLeft(text, "0123456789abcdef:"))]
		if _, err := netip.ParseAddr(address); err == nil && strings.Contains(address, "::") {
			return len(address)
		}
	}
	isAlone := word == len(text) || strings.IndexByte("-/:.", text[word]) < 0
	isNumber := isDigit(text[0]) || strings.HasPrefix(text, "r100")
	if (!isNumber && (isAlone || word > len("tmp"))) || (isAlone && word <= minUnknown && digitsIn(text) == word) { // only for speed
		return 0
	}
	for _, f := range v.forms {
		if n := f.lengthIn(text); n > 0 && endsWord(text, n) {
			return n
		}
	}
	return 0
}

// nameIn looks up the name of several words with which a text begins, and then its part before the first dot.
func (v *vocabulary) nameIn(text string, word int) (length int, s standing) {
	for length = word; length < min(len(text)-1, maxWord) && isJoiner(rune(text[length])) && isWordByte[text[length+1]]; {
		length += 1 + wordLength(text[length+1:])
	}
	for ; length > word && length >= minDenied; length = strings.IndexByte(text[:length], '.') {
		if s := v.standingOf(text[:length]); s >= common {
			return length, s
		}
	}
	return 0, absent
}

// isCamelCase reports whether a word consists of known words, as ConnectionRefusedError does.
func (v *vocabulary) isCamelCase(word string) bool {
	start, longest := 0, 0
	for end := 1; end <= len(word); end++ {
		if end < len(word) && (!isUpper(word[end]) || (isUpper(word[end-1]) && (end+1 == len(word) || !isLower(word[end+1])))) {
			continue
		}
		if part := word[start:end]; len(part) == len(word) || len(part) < 2 || isDigit(part[0]) || v.standingOf(part) < common {
			return false
		}
		longest = max(longest, end-start)
		start = end
	}
	return longest >= minDenied
}

// isCut reports whether a word is the rest of a known one, where a long text was cut.
func (v *vocabulary) isCut(before, word, after string) bool {
	if len(word) < minAnchor || (!strings.HasSuffix(before, ellipsis) && !strings.HasPrefix(after, ellipsis)) {
		return false
	}
	word = strings.ToLower(word)
	for known, s := range v.words {
		if s >= common && (strings.HasPrefix(known, word) || strings.HasSuffix(known, word)) {
			return true
		}
	}
	return false
}
