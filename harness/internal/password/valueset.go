package password

import (
	"slices"
	"strings"
	"sync"
)

// secret is a text that is masked wherever it appears.
type secret struct {
	text    string
	visible int  // the number of bytes at its start that are not masked
	isWord  bool // it is not masked inside a longer word
}

// valueSet finds secrets of at least two bytes. The zero value is empty. It is safe for concurrent use.
type valueSet struct {
	mu      sync.RWMutex
	byStart map[uint16][]secret // by the first two bytes
	isStart *[1 << 16]bool      // the keys of byStart, which is too slow to ask for each byte of an output
}

func startAt(text string, at int) uint16 { return uint16(text[at])<<8 | uint16(text[at+1]) }

func (v *valueSet) add(s secret) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.byStart == nil {
		v.byStart = map[uint16][]secret{}
		v.isStart = new([1 << 16]bool)
	}
	if start := startAt(s.text, 0); !slices.Contains(v.byStart[start], s) {
		v.byStart[start] = append(v.byStart[start], s)
		v.isStart[start] = true
	}
}

// find returns the spans at which the secrets appear in a text.
func (v *valueSet) find(text string) (spans []span) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if v.isStart == nil {
		return nil
	}
	for at := range len(text) - 1 {
		if !v.isStart[startAt(text, at)] {
			continue
		}
		for _, s := range v.byStart[startAt(text, at)] {
			end := at + len(s.text)
			if strings.HasPrefix(text[at:], s.text) && (!s.isWord || (!isWordByte(text, at-1) && !isWordByte(text, end))) {
				spans = append(spans, span{start: at + s.visible, end: end})
			}
		}
	}
	return spans
}

func isWordByte(text string, at int) bool {
	return at >= 0 && at < len(text) && (text[at] == '_' || letter.MatchString(text[at:at+1]))
}
