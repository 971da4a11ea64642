package withhold

import (
	_ "embed"
	"maps"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"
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

// codes are usual in output, but do not consist of words: a protocol, the symbols of JSON and of a stack trace, and the modes that ls prints.
const codes = "tlsv1 .(* ; -rw------- -rw-r----- -r-------- drwx------ rw-r--r rwxr-xr-x drwxr-xr-x drwxr-x rwxr-x lrwxrwxrwx drwxrwxrwt drwxrwxr-x rwxrwxr-x rw-rw-r"

// builtIn returns the words that each vocabulary has.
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

const (
	maxWords  = 200_000 // limits the memory of a vocabulary; further words stay hidden
	maxWord   = 128     // bytes of the longest word that is looked up
	minDenied = 4       // bytes of the shortest word that Deny hides
)

// vocabulary has the common words of messages, and those that were added. It is safe for concurrent use.
type vocabulary struct {
	forms []form

	mu           sync.RWMutex
	words        map[string]standing // in lower case
	fields       map[string]bool     // the texts between blanks, and the runs of symbols, that were added
	hidesNumbers bool                // see HideNumbers
}

// newVocabulary returns a vocabulary for the output of a drill that starts at a time.
func newVocabulary(now time.Time) *vocabulary {
	v := &vocabulary{forms: publicForms(now), words: maps.Clone(builtIn()), fields: map[string]bool{}}
	v.Add(codes)
	return v
}

// Add adds the words of a text, so that all of it is shown.
func (v *vocabulary) Add(text string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.words)+len(v.fields) > maxWords {
		return
	}
	for field := range strings.FieldsFuncSeq(text, isBlank) {
		if v.fields[unquoted(field)] { // so its words and symbols were added too
			continue
		}
		v.fields[unquoted(field)] = true
		eachWord(strings.ToLower(field), func(word string) { v.words[word] = max(v.words[word], added) })
		for symbols := range strings.FieldsFuncSeq(field, func(r rune) bool { return !isSymbol(r) }) {
			if run := unquoted(symbols); len(run) > 2 { // a shorter one occurs in many passwords
				v.fields[run] = true
			}
		}
	}
}

// isBlank reports whether a character ends a field. An escape does not, because it begins a terminal's colour.
func isBlank(r rune) bool { return r <= ' ' && r != '\x1b' }

// LearnHosts is like Learn, for the names of the user's hosts. They are shown even next to a secret.
func (f *Filter) LearnHosts(hosts ...string) {
	if f == nil {
		return
	}
	f.Learn(hosts...)
	v := f.vocabulary
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, host := range hosts {
		v.words[strings.ToLower(host)] = name
	}
}

// Deny hides the words of a value even if they are short or common. That excludes numbers, and the words that were learned or
// that the checks read.
func (f *Filter) Deny(value string) {
	v := f.vocabulary
	v.mu.Lock()
	defer v.mu.Unlock()
	for word := range byScript(strings.FieldsFuncSeq(value, isSymbol)) {
		key := strings.ToLower(word)
		if len(word) < minDenied || digitsIn(word) == len(word) || v.words[key] >= added {
			continue
		}
		if len(word) < minUnknown || v.tokenAt(word, 0).allowance > 0 { // any other word is hidden anyway
			v.words[key] = denied
		}
	}
}

// DenyNumbers hides the long numbers in a value, unless they were learned. Other numbers are shown if they stand alone.
func (f *Filter) DenyNumbers(value string) {
	v := f.vocabulary
	v.mu.Lock()
	defer v.mu.Unlock()
	for number := range strings.FieldsFuncSeq(value, func(r rune) bool { return r < '0' || r > '9' }) {
		if len(number) > maxDigits {
			v.words[number] = max(v.words[number], denied)
		}
	}
}

// HideNumbers hides all long numbers that were not learned, because they may be a snapshot's data.
func (f *Filter) HideNumbers() {
	v := f.vocabulary
	v.mu.Lock()
	defer v.mu.Unlock()
	v.hidesNumbers = true
}

// eachWord visits the words of a text, and the names that they form: "db-1.example" also has "db-1", "db", "1" and "example".
func eachWord(text string, visit func(string)) {
	for compound := range byScript(strings.FieldsFuncSeq(text, func(r rune) bool { return isSymbol(r) && !isJoiner(r) })) {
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

// standingOf looks a word up. A short one must be in lower case, in upper case or capitalised, unlike most parts of a password.
// A name with a version, such as IPv4, is an exception.
func (v *vocabulary) standingOf(word string) standing {
	if s := v.words[word]; s != absent || len(word) > maxWord || !strings.ContainsFunc(word, unicode.IsUpper) {
		return s
	}
	if word[0] >= utf8.RuneSelf {
		return v.words[strings.ToLower(word)]
	}
	var buffer [maxWord]byte
	key := append(buffer[:0], word...)
	hasUpper, hasLower := false, false
	for i, b := range key {
		if isUpper(b) {
			key[i] += 'a' - 'A'
			hasUpper = hasUpper || i > 0
		}
		hasLower = hasLower || isLower(b)
	}
	s := v.words[string(key)]
	if hasUpper && hasLower && len(word) < minUnknown && s != denied && (s < added || !isDigit(word[len(word)-1])) {
		return absent
	}
	return s
}
