package withhold

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
	"syscall"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

//go:embed words.txt
var usualWords string

// strictList has the usual words of messages, and those that were added. It is safe for concurrent use.
type strictList struct {
	mu    sync.RWMutex
	added map[string]bool
}

// usual returns the words that each strictList has: usualWords, and those in the errors of system calls.
var usual = sync.OnceValue(func() map[string]bool {
	words := map[string]bool{}
	text := usualWords
	const last = 132 // ERFKILL of Linux
	for errno := syscall.Errno(1); errno <= last; errno++ {
		text += " " + errno.Error()
	}
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		words[normalized(word)] = true
	}
	return words
})

// Add adds the words of a text.
func (l *strictList) Add(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for word := range byScript(strings.FieldsFuncSeq(text, isSeparator)) {
		l.added[normalized(word)] = true
	}
}

// ReplaceOthers returns a text with a placeholder for each run of unknown words.
func (l *strictList) ReplaceOthers(text string, placeholderFor func(unknown string) string) string {
	l.mu.RLock()
	defer l.mu.RUnlock()

	var out strings.Builder
	for line := range strings.Lines(text) {
		written := 0
		for _, s := range withheldSpans(l.wordsOf(line)) {
			out.WriteString(line[written:s.from])
			out.WriteString(placeholderFor(line[s.from:s.to]))
			written = s.to
		}
		out.WriteString(line[written:])
	}
	return out.String()
}

// span is a range of bytes in a line.
type span struct{ from, to int }

type word struct {
	span
	kind    wordKind
	isMinor bool // it matches minorWord, even if its kind is known
}

type wordKind int

const (
	unknown wordKind = iota
	known
	// minor is a short number, a letter, a time or an address. Messages are full of these, but so is a hexadecimal dump.
	minor
	// timeoutCode is gRPC's DeadlineExceeded. It is kept even between unknown words, because it can show that overload made a
	// recovery fail.
	timeoutCode
)

// separators end a word, as white space does. Dots and dashes do not, so that "my-etcd.key" is not three known words.
const separators = "\"'`‘’/\\=:,;()[]{}<>|&$*@…"

func isSeparator(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(separators, r) }

// normalized returns the form in which a word is looked up: "--Data-Dir." becomes "data-dir".
func normalized(word string) string {
	return strings.ToLower(strings.TrimRight(strings.TrimLeft(word, "-"), ".!?"))
}

var (
	// minorWord matches a normalized word.
	minorWord = lazyregexp.New(`^(` + strings.Join([]string{
		`[a-z]`,
		`\d{1,5}(\.\d{1,9})?(z|%|[nµum]?s|[mh]|[kmg]i?b|b)?`, // also the seconds of a time
		`\d+m\d+(\.\d+)?s`,
		`\d{4}-\d\d-\d\d(t\d\d)?`,
		`(\d{1,3}\.){3}\d{1,3}`,
		`[-+#.~%^_]{0,3}`,
	}, "|") + `)$`)
	// harmlessWord matches a flag of one letter, and a placeholder, because some texts are filtered twice.
	harmlessWord = lazyregexp.New(`^(-[A-Za-z]|withheld-[0-9a-f]{6})$`)
)

// minKnownLength is the minimum length for a minor word, such as a port, to count as known. Shorter ones occur in every
// runbook.
const minKnownLength = 3

func (l *strictList) wordAt(line string, at span) word {
	text := line[at.from:at.to]
	key := normalized(text)
	w := word{span: at, isMinor: minorWord.MatchString(key)}
	switch {
	case key == "deadlineexceeded":
		w.kind = timeoutCode
	case harmlessWord.MatchString(text), isPartOfIO(line, at):
		w.kind = known
		w.isMinor = false
	case (l.added[key] || usual()[key]) && (!w.isMinor || len(key) >= minKnownLength):
		w.kind = known
	case w.isMinor:
		w.kind = minor
	}
	return w
}

// isPartOfIO reports whether a word is a letter of "i/o", as in "i/o timeout".
func isPartOfIO(line string, at span) bool {
	isIO := func(from int) bool {
		return from >= 0 && strings.EqualFold(line[from:min(from+len("i/o"), len(line))], "i/o")
	}
	return at.to-at.from == 1 && (isIO(at.from) || isIO(at.from-len("i/")))
}

func (l *strictList) wordsOf(line string) (words []word) {
	end := 0
	for text := range byScript(strings.FieldsFuncSeq(line, isSeparator)) {
		begin := end + strings.Index(line[end:], text)
		end = begin + len(text)
		words = append(words, l.wordAt(line, span{begin, end}))
	}
	markLongRuns(words)
	return words
}

// maxMinorRun is how many minor words in a row are kept, as in a time. More can be a card number, or the bytes of a value.
const maxMinorRun = 3

// markLongRuns marks the words of each long run of minor words as unknown. A run of only known words stays, such as a list of
// endpoints. A known number does not end a run, because it can be a byte of a value by chance.
func markLongRuns(words []word) {
	for len(words) > 0 {
		end := slices.IndexFunc(words, func(w word) bool { return !w.isMinor })
		if end < 0 {
			end = len(words)
		}

		run := words[:end]
		if len(run) > maxMinorRun && slices.ContainsFunc(run, func(w word) bool { return w.kind != known }) {
			for i := range run {
				run[i].kind = unknown
			}
		}
		words = words[min(end+1, len(words)):]
	}
}

func (w word) isKnown() bool { return w.kind == known || w.kind == timeoutCode }

// maxAlone is the maximum length in bytes at which a line of only minor words, such as an exit status, is kept.
const maxAlone = 2

// withheldSpans returns the parts of a line to replace. A span covers unknown words and the minor words next to them. A single
// known word between two spans is replaced too, because it is more likely part of the value than of a message.
func withheldSpans(words []word) (spans []span) {
	knownSince := 0 // known words since the last span
	for next := 0; next < len(words); {
		if words[next].isKnown() {
			knownSince++
			next++
			continue
		}

		first := next
		hasUnknown := false
		for ; next < len(words) && !words[next].isKnown(); next++ {
			hasUnknown = hasUnknown || words[next].kind == unknown
		}
		run := span{words[first].from, words[next-1].to}
		isWholeLine := next-first == len(words)
		if !hasUnknown && (!isWholeLine || run.to-run.from <= maxAlone) {
			continue
		}

		if len(spans) > 0 && knownSince == 1 && words[first-1].kind != timeoutCode {
			spans[len(spans)-1].to = run.to
		} else {
			spans = append(spans, run)
		}
		knownSince = 0
	}
	return spans
}
