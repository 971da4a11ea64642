package allowlist

import (
	_ "embed"
	"maps"
	"strings"
	"sync"
	"time"
)

//go:embed common.txt
var commonWords string

// standing says why a word is shown or hidden.
type standing uint8

const (
	absent standing = iota
	denied          // hidden, however short or common it is
	common          // shown, unless it is denied
	added           // shown
	name            // shown even between unknown words, however short it is
)

// codes are usual in output, but do not consist of words: a protocol, and the modes that ls prints.
const codes = "tlsv1 -rw------- -rw-r----- -r-------- drwx------ rw-r--r rwxr-xr-x drwxr-xr-x drwxr-x rwxr-x lrwxrwxrwx drwxrwxrwt drwxrwxr-x rwxrwxr-x rw-rw-r"

// builtIn returns the words that each Vocabulary has.
var builtIn = sync.OnceValue(func() map[string]standing {
	words := map[string]standing{}
	for word := range strings.FieldsSeq(commonWords) {
		words[word] = common
	}
	for word := range usual() {
		eachWord(word, func(part string) { words[part] = added })
	}
	return words
})

// IsCommon reports whether every Vocabulary has a word.
func IsCommon(word string) bool { return builtIn()[strings.ToLower(word)] != absent }

// maxWords limits the memory of a Vocabulary. Further words are not added, and so stay hidden.
const maxWords = 200_000

// Vocabulary has the common words of messages, and those that were added. It is safe for concurrent use.
type Vocabulary struct {
	now time.Time // see recentLength

	mu          sync.RWMutex
	words       map[string]standing // in lower case
	deniesShort bool                // a denied word has fewer than minUnknown bytes
	fields      map[string]bool     // the texts between blanks, and the runs of symbols, that were added
}

// NewVocabulary returns a Vocabulary for the output of a drill that starts at a time.
func NewVocabulary(now time.Time) *Vocabulary {
	v := &Vocabulary{now: now, words: maps.Clone(builtIn()), fields: map[string]bool{}}
	v.Add(codes)
	return v
}

// Add adds the words of a text, so that all of it is shown.
func (v *Vocabulary) Add(text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.words)+len(v.fields) > maxWords {
		return
	}
	eachWord(strings.ToLower(text), func(word string) { v.words[word] = max(v.words[word], added) })
	for field := range strings.FieldsSeq(text) {
		v.fields[unquoted(field)] = true
		for symbols := range strings.FieldsFuncSeq(field, isWordRune) {
			if run := unquoted(symbols); len(run) > 2 { // a shorter one occurs in many passwords
				v.fields[run] = true
			}
		}
	}
}

// AddName is like Add, for the name of a host.
func (v *Vocabulary) AddName(host string) {
	v.Add(host)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.words[strings.ToLower(host)] = name
}

// minDenied is the length in bytes of the shortest word that Deny hides.
const minDenied = 4

// Deny hides the words of a value even if they are short or common. That excludes numbers, and the words that were added or
// that the checks read.
func (v *Vocabulary) Deny(value string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for word := range strings.FieldsFuncSeq(value, func(r rune) bool { return !isWordRune(r) }) {
		key := strings.ToLower(word)
		if len(word) < minDenied || digitsIn(word) == len(word) || v.words[key] >= added {
			continue
		}
		if len(word) < minUnknown || v.tokenAt(word, 0).kind == anchor { // any other word is hidden anyway
			v.words[key] = denied
			v.deniesShort = v.deniesShort || len(word) < minUnknown
		}
	}
}

// eachWord visits the words of a text, and the names that they form: "db-1.example" also has "db-1", "db", "1" and "example".
func eachWord(text string, visit func(string)) {
	for compound := range strings.FieldsFuncSeq(text, func(r rune) bool { return !isWordRune(r) && !isJoiner(r) }) {
		compound = strings.TrimFunc(compound, isJoiner)
		visit(compound)
		for label := range strings.SplitSeq(compound, ".") {
			visit(label)
			for word := range strings.FieldsFuncSeq(label, isJoiner) {
				visit(word)
			}
		}
	}
}

// unquoted removes what a shell or a message may put around a text.
func unquoted(field string) string { return strings.Trim(field, "\"'`\\();,:") }

// maxWord is the length in bytes of the longest word that is looked up.
const maxWord = 128

// standingOf looks a word up. A short one must be in lower case, in upper case or capitalised, unlike most parts of a password.
// A name with a version, such as IPv4, is an exception.
func (v *Vocabulary) standingOf(word string) standing {
	first := 0
	for first < len(word) && !isUpper(word[first]) {
		first++
	}
	if first == len(word) || len(word) > maxWord {
		return v.words[word]
	}

	var buffer [maxWord]byte
	key := buffer[:len(word)]
	upper, lower := 0, 0
	for i := range key {
		key[i] = word[i]
		if isUpper(word[i]) {
			key[i] += 'a' - 'A'
			upper += min(i, 1)
		} else if isLower(word[i]) {
			lower++
		}
	}
	s := v.words[string(key)]
	if upper > 0 && lower > 0 && len(word) < minUnknown && s != denied && (s < added || digitsIn(word[len(word)-1:]) == 0) {
		return absent
	}
	return s
}

// hasPart reports whether a known word begins or ends with a part, as it does if a long text was cut.
func (v *Vocabulary) hasPart(part string, matches func(word, part string) bool) bool {
	part = strings.ToLower(part)
	for word, s := range v.words {
		if s >= common && matches(word, part) {
			return true
		}
	}
	return false
}
