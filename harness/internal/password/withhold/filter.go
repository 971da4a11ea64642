package withhold

import (
	"hash/maphash"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// PlaceholderStart is how each placeholder begins.
const PlaceholderStart = "[withheld-"

// Note explains the placeholders in a text.
const Note = "text that may contain a secret or snapshot data is hidden; pass --show-output to see it"

// Filter replaces the words that may be a secret or a user's data. It is safe for concurrent use. A nil Filter keeps all text.
type Filter struct {
	seed       maphash.Seed // random and never stored, so that a placeholder cannot confirm a guessed value
	vocabulary *vocabulary
	strict     *strictList // replaces vocabulary if the text may have a snapshot's data; otherwise nil
	used       atomic.Bool

	mu    sync.RWMutex
	exits []string // see AddExit; the longest comes first
}

// ForSecrets returns a filter for a drill that starts at a time, and whose cluster has only generated data.
func ForSecrets(now time.Time) *Filter {
	return &Filter{seed: maphash.MakeSeed(), vocabulary: newVocabulary(now)}
}

// New returns a stricter filter, for a cluster with a user's data. It knows fewer words, and also replaces short ones.
func New() *Filter {
	f := ForSecrets(time.Time{})
	f.strict = &strictList{added: map[string]bool{}}
	return f
}

// IsStrict reports whether the filter is for a user's data.
func (f *Filter) IsStrict() bool { return f != nil && f.strict != nil }

// HasWithheld reports whether the filter has returned a placeholder.
func (f *Filter) HasWithheld() bool { return f != nil && f.used.Load() }

// Learn adds the words of texts to the allowlist. The texts must not contain secrets or snapshot data, except in messages
// registered with AddExit, which are filtered first.
func (f *Filter) Learn(texts ...string) {
	if f == nil {
		return
	}
	for _, text := range texts {
		text = f.Exits(text)
		f.vocabulary.Add(text)
		if f.strict != nil {
			f.strict.Add(text)
		}
	}
}

// LearnFact is like Learn, for a text that has no secret, but that a program may have made from a snapshot's data.
func (f *Filter) LearnFact(text string) {
	if f != nil {
		f.vocabulary.Add(text)
	}
}

// MayBeSecret reports whether a filter for secrets would replace a part of a text.
func (f *Filter) MayBeSecret(text string) bool {
	return f.vocabulary.ReplaceOthers(text, func(string) string { return "" }) != text
}

// Text returns a text with placeholders for its unknown words. Equal words get equal placeholders, and different words get
// different ones, so that two commands or paths can still be compared.
func (f *Filter) Text(text string) string {
	switch {
	case f == nil:
		return text
	case f.strict != nil:
		return f.strict.ReplaceOthers(text, f.placeholderFor)
	}
	return f.vocabulary.ReplaceOthers(text, f.placeholderFor)
}

func (f *Filter) placeholderFor(unknown string) string {
	f.used.Store(true)
	return placeholder(f.seed, unknown)
}

// processSeed is like Filter.seed.
var processSeed = maphash.MakeSeed()

// Placeholder returns a placeholder for a whole text, without a filter. Within one process, equal texts get equal placeholders.
func Placeholder(text string) string { return placeholder(processSeed, text) }

func placeholder(seed maphash.Seed, text string) string {
	const leadingOne = 1 << 24 // keeps the leading zeros of six digits
	return PlaceholderStart + strconv.FormatUint(leadingOne|maphash.String(seed, text)%leadingOne, 16)[1:] + "]"
}

// refusedFlag matches the message of an etcd that has exited before it read any data.
var refusedFlag = lazyregexp.New(`flag provided but not defined: -[\w-]+`)

// AddExit registers the message with which etcd exited, which may quote a key or a value. firedrill quotes such messages in its
// own text. From now on, Exits redacts the message wherever it is quoted, and Learn does not add its words to the allowlist.
func (f *Filter) AddExit(reason string) {
	if f == nil || reason == "" {
		return
	}
	f.Learn(refusedFlag.FindString(reason))

	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Contains(f.exits, reason) {
		f.exits = append(slices.Clone(f.exits), reason) // Exits reads the old list without the lock
		slices.SortFunc(f.exits, func(a, b string) int { return len(b) - len(a) })
	}
}

// Exits is like Text, but filters only the messages that were passed to AddExit, and what password.Quote has marked.
func (f *Filter) Exits(text string) string {
	if f == nil {
		return text
	}
	f.mu.RLock()
	exits := f.exits
	f.mu.RUnlock()

	for _, reason := range exits {
		if strings.Contains(text, reason) {
			text = strings.ReplaceAll(text, reason, f.Text(reason))
		}
	}
	parts := strings.Split(text, password.QuoteStart)
	for i, part := range parts[1:] {
		quoted, _, _ := strings.Cut(part, password.QuoteEnd) // the end is missing if the text was cut
		parts[i+1] = f.Text(quoted) + part[len(quoted):]
	}
	return strings.Join(parts, password.QuoteStart)
}
