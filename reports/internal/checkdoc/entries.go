package checkdoc

import (
	_ "embed"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

//go:embed README.md
var page string

// Entry describes a check of drills or rehearsals, or a target of a policy.
type Entry struct {
	Check   string `json:"check"`
	HoldsIf string `json:"holds_if"`
	Remedy  string `json:"remedy"`
	Note    string `json:"note"` // the first paragraph of its section
}

// All returns the entries in the order of the page. Callers must not change them.
var All = sync.OnceValue(func() (entries []Entry) {
	row := lazyregexp.New("(?m)^\\| `([^`]+)` \\| (.+) \\| (.+) \\|$")
	for _, section := range strings.Split(page, "\n## ")[1:] {
		_, body, _ := strings.Cut(section, "\n\n")
		note, _, _ := strings.Cut(body, "\n\n")
		for _, cells := range row.FindAllStringSubmatch(body, -1) {
			entries = append(entries, Entry{Check: cells[1], HoldsIf: cells[2], Remedy: cells[3], Note: strings.ReplaceAll(note, "\n", " ")})
		}
	}
	return entries
})

// Find returns the entry of a check.
func Find(check string) (Entry, bool) {
	for _, e := range All() {
		if e.Check == check {
			return e, true
		}
	}
	return Entry{}, false
}
