package password

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	// keyLength is the number of bytes by which a secret is looked up, and so the shortest part of it that can be found.
	keyLength = 4
	// identifying is the length from which any beginning or end of a secret is masked.
	identifying = 40
	// ellipsis marks the place at which a text was clipped.
	ellipsis = "…"
	// quoting are the characters that shells, JSON and YAML add to a value.
	quoting = `\"'`
)

// secret is a value that is masked wherever it appears.
type secret struct {
	text    string
	visible int  // the number of bytes at its start that are not masked
	isWord  bool // it is not masked inside a longer word
}

// isDistinct reports whether the secret can be told from ordinary text without any context.
func (s secret) isDistinct() bool {
	return !isOrdinary(s.text) || (s.isWord && isShortButDistinct(s.text))
}

// valueSet finds secrets in a text, also if they are quoted, clipped or in base64. The zero value is empty.
type valueSet struct {
	all            map[secret]bool
	byStart, byEnd map[[keyLength]byte][]secret
}

func keyAt(text string, at int) (key [keyLength]byte) {
	copy(key[:], text[at:])
	return key
}

func (v *valueSet) add(s secret) {
	if v.all == nil {
		*v = valueSet{all: map[secret]bool{}, byStart: map[[keyLength]byte][]secret{}, byEnd: map[[keyLength]byte][]secret{}}
	}
	start := s.text[:s.visible]
	hidden := s.text[s.visible:]
	for _, spelling := range spellings(hidden) {
		s.text = start + spelling
		if spelling != "" && s.isDistinct() {
			v.addVerbatim(s)
		}
	}
	for _, encoded := range inBase64(hidden) {
		if len(encoded) > keyLength { // a shorter form occurs by chance
			v.addVerbatim(secret{text: encoded})
		}
	}
}

func (v *valueSet) addVerbatim(s secret) {
	if v.all[s] {
		return
	}
	v.all[s] = true
	first := keyAt(s.text, 0)
	last := keyAt(s.text, len(s.text)-keyLength)
	v.byStart[first] = append(v.byStart[first], s)
	v.byEnd[last] = append(v.byEnd[last], s)
}

// inBase64 returns the forms of a text inside base64, which depend on its offset in a group of three bytes. Each offset has three:
// in the middle of the data, at its end, and before a final newline. They omit a character that has bits of an unknown neighbour.
func inBase64(text string) (forms []string) {
	for offset, first := range []int{0, 2, 3} {
		data := strings.Repeat(" ", offset) + text
		atEnd := base64.StdEncoding.EncodeToString([]byte(data))
		asLine := base64.StdEncoding.EncodeToString([]byte(data + "\n"))
		forms = append(forms, atEnd[first:max(first, len(data)*4/3)], atEnd[first:], asLine[first:])
	}
	return forms
}

// spellings returns a text as it is, without quoting, in a URL, in the JSON of Go and of Python, and as bash traces it in the C
// locale.
func spellings(text string) []string {
	inGo, _ := json.Marshal(text) // encoding a string cannot fail
	inPython := strconv.QuoteToASCII(text)
	var inBash strings.Builder
	for _, b := range []byte(text) {
		if b < utf8.RuneSelf {
			inBash.WriteByte(b)
		} else {
			fmt.Fprintf(&inBash, `\%o`, b)
		}
	}
	return []string{
		text, unquote.Replace(text), url.QueryEscape(text), url.PathEscape(text),
		string(inGo[1 : len(inGo)-1]), inPython[1 : len(inPython)-1], unquote.Replace(inBash.String()),
	}
}

// unquote removes the characters of quoting.
var unquote = strings.NewReplacer(`\`, "", `"`, "", `'`, "")

// find returns the spans at which the secrets appear in a text. It also searches each line without its quotes and backslashes,
// which covers any depth of quoting.
func (v *valueSet) find(text string) []span {
	if len(v.all) == 0 {
		return nil
	}
	spans := v.findVerbatim(text)
	start := 0
	for line := range strings.Lines(text) {
		for _, s := range v.findQuoted(line) {
			spans = append(spans, span{start: start + s.start, end: start + s.end})
		}
		start += len(line)
	}
	return spans
}

func (v *valueSet) findQuoted(line string) []span {
	if !strings.ContainsAny(line, quoting) {
		return nil
	}
	spans := v.findVerbatim(unquote.Replace(line))
	if len(spans) == 0 {
		return nil
	}

	var offsets []int // of the bytes that unquote keeps
	for i := range len(line) {
		if strings.IndexByte(quoting, line[i]) < 0 {
			offsets = append(offsets, i)
		}
	}
	for i, s := range spans {
		spans[i] = span{start: offsets[s.start], end: offsets[s.end-1] + 1}
	}
	return spans
}

func (v *valueSet) findVerbatim(text string) (spans []span) {
	for at := 0; at+keyLength <= len(text); at++ {
		key := keyAt(text, at)
		for _, s := range v.byStart[key] {
			if found, ok := s.startingAt(text, at); ok {
				spans = append(spans, found)
			}
		}
		for _, s := range v.byEnd[key] {
			if found, ok := s.endingAt(text, at+keyLength); ok {
				spans = append(spans, found)
			}
		}
	}
	return spans
}

// startingAt returns the secret at an offset, or its beginning.
func (s secret) startingAt(text string, start int) (_ span, ok bool) {
	end := start
	for end < len(text) && end-start < len(s.text) && text[end] == s.text[end-start] {
		end++
	}
	found := span{start: start + s.visible, end: end}
	if end-start == len(s.text) {
		return found, !s.isWord || !isInsideWord(text, found)
	}
	return found, found.start < end && isRevealing(text[found.start:end], strings.HasPrefix(text[end:], ellipsis), end == len(text))
}

// endingAt returns the end of the secret before an offset, if its beginning is missing.
func (s secret) endingAt(text string, end int) (_ span, ok bool) {
	n := 0
	for n < end && n < len(s.text)-s.visible && text[end-1-n] == s.text[len(s.text)-1-n] {
		n++
	}
	start := end - n
	return span{start: start, end: end}, n < len(s.text) && isRevealing(text[start:end], strings.HasSuffix(text[:start], ellipsis), start == 0)
}

// isRevealing reports whether the beginning or the end of a secret is unlikely to be in a text by chance. The rest of the secret
// may be missing at an ellipsis, or at the edge of the text.
func isRevealing(part string, atEllipsis, atEdge bool) bool {
	switch {
	case len(part) >= identifying:
		return true
	case atEllipsis:
		return !isInOrdinaryWord(part)
	case len(part) < minLearned:
		return false
	}
	return randomLength(part) > 0 || (atEdge && chosen.MatchString(part) && strings.ToLower(part) != part)
}

// escapeAtEnd matches a text that ends with a terminal's colour code, or with an escaped character of a URL or of JSON.
var escapeAtEnd = lazyregexp.New(`([\[;]\d+m|%[[:xdigit:]]{2}|\\u[[:xdigit:]]{4})$`)

// isInsideWord reports whether a span is a part of a longer word or number. A single character before it does not count, because
// it may belong to a flag or an escape sequence, as in -p and \n.
func isInsideWord(text string, s span) bool {
	isAlphanumeric := func(at int) bool { return at >= 0 && at < len(text) && letter.MatchString(text[at:at+1]) }
	followsEscape := escapeAtEnd.MatchString(text[max(0, s.start-len(`\u0000`)):s.start])
	return isAlphanumeric(s.end) || (isAlphanumeric(s.start-1) && isAlphanumeric(s.start-2) && !followsEscape)
}
