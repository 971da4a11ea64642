package checkdoc

import (
	_ "embed"
	"sync"

	"go.yaml.in/yaml/v3"
)

//go:embed checks.yaml
var checksFile []byte

// Entry describes a check of drills or rehearsals, or a target of a policy.
type Entry struct {
	Check   string `json:"check"`
	HoldsIf string `json:"holds_if" yaml:"holds-if"`
	Remedy  string `json:"remedy"`
	Note    string `json:"note" yaml:"-"` // copied from the entry's section
}

// section is a group of checks or of causes, with its heading in the manual.
type section struct {
	Title, Note string
	Checks      []Entry
	Causes      []Cause
}

func sectionsOf(file []byte) (sections []section) {
	if err := yaml.Unmarshal(file, &sections); err != nil {
		panic(err) // the files are embedded, and tests read them
	}
	return sections
}

// All returns the entries in the order of their file. Callers must not change them.
var All = sync.OnceValue(func() (entries []Entry) {
	for _, s := range sectionsOf(checksFile) {
		for _, e := range s.Checks {
			e.Note = s.Note
			entries = append(entries, e)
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
