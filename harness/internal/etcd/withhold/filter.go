package withhold

import (
	"fmt"
	"hash/maphash"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
)

// Filter replaces the words that may be a user's data. It is safe for concurrent use. A nil Filter keeps all text.
type Filter struct {
	seed  maphash.Seed // random and never stored, so that a placeholder cannot confirm a guessed value
	known allowlist.List

	mu    sync.RWMutex
	exits []string // see AddExit; the longest comes first
}

// New returns a filter that knows the usual words of messages.
func New() *Filter { return &Filter{seed: maphash.MakeSeed()} }

// Learn adds the words of texts to the allowlist. The texts must not contain snapshot data, except in messages registered with
// AddExit, which are filtered first.
func (f *Filter) Learn(texts ...string) {
	if f == nil {
		return
	}
	for _, text := range texts {
		f.known.Add(f.Exits(text))
	}
}

// Text returns a text with placeholders for its unknown words. Equal words get equal placeholders, and different words get
// different ones, so that two commands or paths can still be compared.
func (f *Filter) Text(text string) string {
	if f == nil {
		return text
	}
	return f.known.ReplaceOthers(text, func(unknown string) string {
		return fmt.Sprintf("[withheld-%06x]", maphash.String(f.seed, unknown)&0xffffff)
	})
}
