package allowlist

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// class is the role of a byte.
type class uint8

const (
	symbol class = iota
	blank
	inWord // also each byte of a character beyond ASCII, until wordLength has decoded it
)

const escape = '\x1b'

var classes = func() (classes [256]class) {
	for b := range classes {
		switch {
		case b <= ' ' && b != escape:
			classes[b] = blank
		case b >= utf8.RuneSelf || isWordRune(rune(b)):
			classes[b] = inWord
		}
	}
	return classes
}()

func isUpper(b byte) bool  { return 'A' <= b && b <= 'Z' }
func isLower(b byte) bool  { return 'a' <= b && b <= 'z' }
func isJoiner(r rune) bool { return r == '-' || r == '_' || r == '.' }

// isWordRune is true for all but the symbols of ASCII, and Unicode's punctuation, arrows and boxes.
func isWordRune(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsDigit(r) || (r >= utf8.RuneSelf && (r < '\u2000' || r > '\u2bff'))
}

// token is a part of the text between two blanks.
type token struct {
	kind   tokenKind
	length int
	// allowance is how many symbols on each side of an anchor count as its punctuation. It grows with the length, because a short
	// word also occurs in random text.
	allowance int
}

type tokenKind uint8

const (
	unknownWord tokenKind = iota
	deniedWord
	symbols
	shortWord // a known word of two letters
	number    // of at most five digits, perhaps with a unit
	anchor    // a known word, a time or an address, which stays even next to a secret
)

const (
	minAnchor    = 3 // bytes
	maxAllowance = 5
	ellipsis     = "…" // marks where a text was cut
)

func anchorOf(length int) token { return token{anchor, length, min(length-2, maxAllowance)} }

// tokenAt returns the token that begins at an offset.
func (v *Vocabulary) tokenAt(field string, at int) token {
	text := field[at:]
	n := wordLength(text)
	if n == 0 {
		return symbolsIn(text)
	}
	if text[0] == 'v' && n > 1 {
		if version := 1 + dottedLength(text[1:]); version > 1 && wordLength(text[version:]) == 0 {
			return anchorOf(version)
		}
	}
	if text[0] <= '9' {
		if t, ok := v.numberIn(text); ok {
			return t
		}
	}
	if n < len(text) {
		if t, ok := v.nameIn(text, n); ok {
			return t
		}
	}

	word := text[:n]
	switch s := v.standingOf(word); {
	case s == denied:
		return token{kind: deniedWord, length: n}
	case s == name:
		return token{anchor, n, maxAllowance}
	case s != absent && n >= minAnchor, v.isCamelCase(word), isTemporaryName(field[:at], word):
		return anchorOf(n)
	case s != absent && n == 2 && !isUpper(word[0]):
		return token{kind: shortWord, length: n}
	case n >= minAnchor && strings.HasPrefix(text[n:], ellipsis) && v.hasPart(word, strings.HasPrefix),
		n >= minAnchor && strings.HasSuffix(field[:at], ellipsis) && v.hasPart(word, strings.HasSuffix):
		return anchorOf(n)
	}
	if n >= minAnchor && n < minUnknown && strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != word && strings.ToUpper(word) != word {
		return token{kind: deniedWord, length: n} // a part of a chosen password, as in Zq7-Winter
	}
	return token{kind: unknownWord, length: n}
}

// wordLength returns the length of the letters and digits with which a text begins.
func wordLength(text string) (n int) {
	for n < len(text) && classes[text[n]] == inWord {
		size := 1
		if text[n] >= utf8.RuneSelf {
			var r rune
			r, size = utf8.DecodeRuneInString(text[n:])
			if !isWordRune(r) {
				break
			}
		}
		n += size
	}
	return n
}

// symbolsIn returns the token of a text that does not begin with a word.
func symbolsIn(text string) token {
	if n := markLength(text); n > 0 {
		return token{anchor, n, min(n-1, maxAllowance)}
	}
	n := 1
	for n < len(text) && classes[text[n]] == symbol && markLength(text[n:]) == 0 {
		n++
	}
	return token{kind: symbols, length: n}
}

// markLength returns the length of what begins a text, if that is a placeholder, a mask, a terminal's colour, an escaped line break
// or a symbol beyond ASCII.
func markLength(text string) int {
	switch b := text[0]; {
	case b == '[' && strings.HasPrefix(text, "[withheld-") && hasShape(text[len("[withheld-"):], "hhhhhh]"):
		return len("[withheld-hhhhhh]")
	case b == '*' && strings.HasPrefix(text, "***"):
		return len("***")
	case b == '\\' && len(text) > 1 && strings.IndexByte("nrt", text[1]) >= 0:
		return len(`\n`)
	case b == escape && strings.HasPrefix(text[1:], "["):
		return min(len(text), len(text)-len(strings.TrimLeft(text[2:], "0123456789;"))+1)
	case b >= utf8.RuneSelf:
		_, size := utf8.DecodeRuneInString(text)
		return size
	}
	return 0
}

// nameIn returns the known name of several words with which a text begins. first is the length of its first word.
func (v *Vocabulary) nameIn(text string, first int) (t token, ok bool) {
	if text[first] == ':' && first <= 4 {
		return addressIn(text)
	}
	end, label := first, 0
	for end < min(len(text)-1, maxWord) && isJoiner(rune(text[end])) {
		if text[end] == '.' && label == 0 {
			label = end
		}
		rest := strings.TrimPrefix(text[end+1:], "-")
		n := wordLength(rest)
		if n == 0 {
			break
		}
		end = len(text) - len(rest) + n
	}
	for _, n := range [...]int{end, label} {
		if n <= first || n < minDenied {
			continue
		}
		switch s := v.standingOf(text[:n]); {
		case s == name:
			return token{anchor, n, maxAllowance}, true
		case s >= common:
			return anchorOf(n), true
		}
	}
	return token{}, false
}

// isTemporaryName reports whether a word is the random part of a name from mktemp, or of the ID that a starter runbook makes from
// it. That ID is in the paths of etcd's data.
func isTemporaryName(before, word string) bool {
	const stamp = "99999999T999999Z-"
	return len(word) == len("XXXXXXXXXX") && (strings.HasSuffix(before, "/tmp.") || hasShape(before[max(0, len(before)-len(stamp)):], stamp))
}

// isCamelCase reports whether a word consists of known words, as ConnectionRefusedError does.
func (v *Vocabulary) isCamelCase(word string) bool {
	start, longest := 0, 0
	for end := 1; end <= len(word); end++ {
		if end < len(word) && (!isUpper(word[end]) || (isUpper(word[end-1]) && (end+1 == len(word) || !isLower(word[end+1])))) {
			continue
		}
		if part := word[start:end]; len(part) == len(word) || len(part) < 2 || part[0] <= '9' || v.standingOf(part) < common {
			return false
		}
		longest = max(longest, end-start)
		start = end
	}
	return longest >= 4
}
