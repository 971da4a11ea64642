package withhold

import "strings"

// minUnknown is how many unknown characters between two blanks may be a secret.
const minUnknown = 6

// ReplaceOthers returns a text with placeholders wherever there are minUnknown unknown characters between two blanks. Symbols
// count too, except for the usual punctuation next to a known word. The known words there stay, unless they are very short.
func (v *vocabulary) ReplaceOthers(text string, placeholderFor func(unknown string) string) string {
	v.mu.RLock()
	defer v.mu.RUnlock()

	var out strings.Builder
	var shown [256]string // recent fields, because output repeats itself
	written := 0
	for end := 0; end < len(text); end++ {
		start := end
		for end < len(text) && !isBlank(rune(text[end])) {
			end++
		}
		field := text[start:end]
		if len(field) < minDenied {
			continue
		}
		slot := field[0]*31 + field[len(field)/2]*7 + field[len(field)-1] + byte(len(field))
		if shown[slot] == field || !v.hides(field) {
			shown[slot] = field
			continue
		}

		for g := (gap{}); g.next < len(field); {
			g = v.nextGap(field, g)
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
func (v *vocabulary) hides(field string) bool {
	g := gap{}
	for unknown := 0; unknown < minUnknown; unknown += g.unknown {
		if g.next == len(field) {
			return false
		}
		g = v.nextGap(field, g)
	}
	isRuler := strings.Trim(field, "-+|") == "" || (!isWordByte[field[0]] && strings.Trim(field, field[:1]) == "")
	return !isRuler && !v.fields[unquoted(field)]
}

// gap is the text between two anchors or the ends of a field, without their punctuation.
type gap struct {
	from, to  int
	unknown   int  // its unknown characters
	hasWord   bool // some of them are letters or digits
	next      int  // the end of the anchor after it
	allowance int  // of that anchor
}

// nextGap returns the gap that follows another one, or the first gap for the zero value.
func (v *vocabulary) nextGap(field string, last gap) gap {
	g := gap{from: last.next, to: last.next, next: len(field)}
	var first, final string // the symbols with which the gap begins and ends
	for hasNumber := false; g.to < len(field); {
		t := v.tokenAt(field, g.to)
		if t.allowance > 0 {
			g.next = g.to + t.length
			g.allowance = t.allowance
			break
		}
		final = ""
		switch b := field[g.to]; {
		case !isWordByte[b]:
			final = field[g.to : g.to+t.length]
			if g.to == g.from {
				first = final
			}
		case t.unknown > 0:
			g.hasWord = true
		case isDigit(b) && hasNumber: // several numbers may be the groups of a secret
			t.unknown = t.length
		case isDigit(b):
			hasNumber = true
		}
		g.unknown += t.unknown
		g.to += t.length
	}

	before := v.punctuation(first, last.allowance, `"'([{`, strings.TrimLeft)
	after := min(v.punctuation(final, g.allowance, `"')]},:;.`, strings.TrimRight), g.to-g.from-before)
	g.from += before
	g.to -= after
	g.unknown -= before + after
	if g.hasWord && v.isShownNumber(field[g.from:g.to]) {
		g.unknown = 0
	}
	return g
}

func (v *vocabulary) isShownNumber(text string) bool {
	return len(text) <= maxLone && digitsIn(text) == len(text) && !v.hidesNumbers && v.words[text] != denied
}

// punctuation returns how many symbols of a run belong to the anchor next to it. At the end of a field, there is no allowance, and
// it counts up to two of the enclosing symbols instead.
func (v *vocabulary) punctuation(run string, allowance int, enclosing string, trim func(text, symbols string) string) int {
	const usualPunctuation = `/-_.:=,"'\()[]{}`
	switch {
	case run == "":
		return 0
	case len(run) == 1 && allowance > 0 && strings.IndexByte(usualPunctuation, run[0]) >= 0: // only for speed
		return 1
	case allowance == 0:
		return min(2, len(run)-len(trim(run, enclosing)))
	case allowance > 1 && len(run) > 2 && v.fields[unquoted(run)]:
		return len(run)
	}
	return min(allowance, len(run)-len(trim(run, usualPunctuation)))
}
