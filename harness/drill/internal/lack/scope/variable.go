package scope

import (
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// assignment matches a line that begins by setting a variable.
var assignment = lazyregexp.New(`(?m)^[ \t]*(?:(?:export|local|readonly) +)?(\w+)=(.*)`)

// expectsVariable reports whether a runbook expects a variable from its caller. It does not if it sets that variable
// itself on another path, or has misspelled one that it sets.
func (s Scope) expectsVariable(name string) bool {
	readsItself := lazyregexp.New(`\$\{?` + regexp.QuoteMeta(name) + `\b`)
	for _, m := range assignment.FindAllStringSubmatch(s.Source, -1) {
		own, value := m[1], m[2]
		startsRunbook := strings.Contains(value, " ./") || strings.Contains(value, " $0") // as a text on its usage does
		if own == name && !readsItself.MatchString(value) && !startsRunbook || misspells(name, []string{own}) {
			return false
		}
	}
	return true
}
