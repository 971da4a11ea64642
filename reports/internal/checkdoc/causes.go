package checkdoc

import (
	_ "embed"
	"sync"
)

//go:embed causes.yaml
var causesFile []byte

// Cause describes a mistake that a diagnosis can name.
type Cause struct {
	ID      string `json:"cause" yaml:"cause"`
	Mistake string `json:"mistake"`
	Remedy  string `json:"remedy"`
	// RuledOutBy lists checks. If one of them has passed, the drill cannot have this cause.
	RuledOutBy []string `json:"-" yaml:"ruled-out-by"`
}

// Causes returns the causes in the order of their file. Callers must not change them.
var Causes = sync.OnceValue(func() (causes []Cause) {
	for _, s := range sectionsOf(causesFile) {
		causes = append(causes, s.Causes...)
	}
	return causes
})
