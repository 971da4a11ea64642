package withhold

import (
	"iter"
	"unicode"
	"unicode/utf8"
)

// scriptLength returns the length of a text up to the first change of its writing system. Chinese, Japanese and Thai have no blanks
// between words, so only that change ends a path or a number in such a message. All of ASCII counts as Latin. A character of no
// writing system, such as a wide comma, stands alone.
func scriptLength(text string) (n int) {
	for n < len(text) && text[n] < utf8.RuneSelf {
		n++
	}
	script := unicode.Latin
	if n == 0 {
		first, size := utf8.DecodeRuneInString(text)
		script = scriptOf(first)
		if script == nil {
			return size
		}
	}
	for n < len(text) {
		r, size := utf8.DecodeRuneInString(text[n:])
		// Accents, and the mark of a long vowel in Japanese, belong to the letter before them.
		if !unicode.In(r, script, unicode.Inherited, unicode.Lm) && (r >= utf8.RuneSelf || script != unicode.Latin) {
			break
		}
		n += size
	}
	return n
}

func scriptOf(r rune) *unicode.RangeTable {
	if unicode.Is(unicode.Common, r) {
		return nil
	}
	for _, script := range unicode.Scripts {
		if unicode.Is(script, r) {
			return script
		}
	}
	return nil
}

// byScript splits texts at each change of their writing system.
func byScript(texts iter.Seq[string]) iter.Seq[string] {
	return func(yield func(string) bool) {
		for text := range texts {
			for text != "" {
				n := scriptLength(text)
				if !yield(text[:n]) {
					return
				}
				text = text[n:]
			}
		}
	}
}
