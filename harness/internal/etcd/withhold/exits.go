package withhold

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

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

// Exits is like Text, but filters only occurrences of the messages that were passed to AddExit.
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
	return text
}
