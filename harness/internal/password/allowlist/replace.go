package allowlist

import "strings"

// minUnknown is how many unknown characters between two blanks may be a secret.
const minUnknown = 6

// ReplaceOthers returns a text with placeholders wherever there are minUnknown unknown characters between two blanks. Symbols
// count too, except for the usual punctuation next to a known word. The known words there stay, unless they are very short.
func (v *Vocabulary) ReplaceOthers(text string, placeholderFor func(unknown string) string) string {
	v.mu.RLock()
	defer v.mu.RUnlock()

	var out strings.Builder
	written := 0
	for end := 0; end < len(text); {
		start := end
		for end < len(text) && isLower(text[end]) {
			end++
		}
		word := text[start:end]
		for end < len(text) && classes[text[end]] != blank {
			end++
		}
		field := text[start:end]
		end++
		isPlain := len(word) == len(field) && ((len(word) < minUnknown && !v.deniesShort) || v.words[word] >= common) // only for speed
		if len(field) < minDenied || isPlain || !v.hides(field) {
			continue
		}

		if written == 0 {
			out.Grow(len(text))
		}
		for g := (gap{}); g.next < len(field); {
			g = v.nextGap(field, g)
			g.keepEnds(field)
			if g.hasWord || g.unknown > 1 {
				out.WriteString(text[written : start+g.from])
				out.WriteString(placeholderFor(field[g.from:g.to]))
				written = start + g.to
			}
		}
	}
	if written == 0 {
		return text
	}
	out.WriteString(text[written:])
	return out.String()
}

// hides reports whether a text between two blanks may have a secret.
func (v *Vocabulary) hides(field string) bool {
	g := gap{}
	for unknown := 0; unknown < minUnknown; unknown += g.unknown {
		if g.next == len(field) {
			return false
		}
		g = v.nextGap(field, g)
		if g.unknown > 0 {
			g.keepEnds(field)
		}
	}
	return !v.fields[unquoted(field)] && !isRuler(field)
}

// isRuler reports whether a field is a line of a table or under a heading.
func isRuler(field string) bool {
	return strings.Trim(field, "-+|") == "" || (classes[field[0]] == symbol && strings.Trim(field, field[:1]) == "")
}

// gap is the text between two anchors or the ends of a field, without the punctuation that belongs to them.
type gap struct {
	from, to  int
	unknown   int  // its unknown characters
	hasWord   bool // some of them are letters or digits
	next      int  // the end of the anchor after it
	allowance int  // of that anchor
}

// keepEnds leaves up to two quotes, brackets or commas at each end of a field out of a gap, because they are rarely a part of the value.
func (g *gap) keepEnds(field string) {
	const most = 2
	if g.from == 0 {
		g.from = min(most, g.to-len(strings.TrimLeft(field[:g.to], `"'([{`)))
		g.unknown -= g.from
	}
	if g.to == len(field) {
		n := min(most, g.to-g.from-len(strings.TrimRight(field[g.from:], `"')]},:;.`)))
		g.to -= n
		g.unknown -= n
	}
}

// nextGap returns the gap that follows another one, or the first gap for the zero value.
func (v *Vocabulary) nextGap(field string, last gap) gap {
	g := gap{from: last.next, to: last.next, next: len(field)}
	hasNumber := false
	var before token
	for g.to < len(field) {
		t := v.tokenAt(field, g.to)
		switch t.kind {
		case anchor:
			g.next = g.to + t.length
			g.allowance = t.allowance
			if before.kind == symbols && g.from < g.to {
				n := v.punctuation(field[max(g.from, g.to-before.length):g.to], t.allowance, true)
				g.to -= n
				g.unknown -= n
			}
			return g
		case symbols:
			g.unknown += t.length
			if g.to == last.next {
				n := v.punctuation(field[g.to:g.to+t.length], last.allowance, false)
				g.from += n
				g.unknown -= n
			}
		case number: // several numbers may be the groups of a secret
			if hasNumber {
				g.unknown += t.length
			}
			hasNumber = true
		case unknownWord:
			g.unknown += t.length
			g.hasWord = true
		case deniedWord:
			g.unknown += minUnknown
			g.hasWord = true
		case shortWord:
		}
		before = t
		g.to += t.length
	}
	return g
}

// usualPunctuation has the symbols of paths, URLs, flags, lists and JSON.
const usualPunctuation = `/-_.:=,"'\()[]{}`

// punctuation returns how many bytes at the start or the end of a run of symbols belong to the anchor there.
func (v *Vocabulary) punctuation(run string, allowance int, atEnd bool) (n int) {
	for n < min(len(run), allowance) {
		at := n
		if atEnd {
			at = len(run) - 1 - n
		}
		if strings.IndexByte(usualPunctuation, run[at]) < 0 {
			break
		}
		n++
	}
	if allowance > 1 && (run == `":"` || run == `","` || run == ".(*") {
		return len(run)
	}
	if allowance > 1 && len(run) > max(n, 2) && v.fields[unquoted(run)] {
		return len(run)
	}
	return n
}
