package scope

import (
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// shellVariable matches the variables that bash sets itself. A script that misses one has the wrong shell, or a mistake.
	shellVariable = lazyregexp.New(`^(BASH\w*|E?UID|HOSTNAME|RANDOM|SECONDS|EPOCHSECONDS|PIPESTATUS|FUNCNAME|OSTYPE|REPLY|OPTARG)$`)
	// assignment matches the assignments at the beginning of a command. Its second group is the last value and the rest of the command.
	assignment = lazyregexp.New(`(?m)(?:^|[;&){]|\|\||\b(?:then|else|do) )[ \t]*(?:(?:export|local|readonly|declare)(?: +-\w+)* +)?((?:\w+=\S* +)*\w+)=([^;\n]*)`)
)

// expectsVariable reports whether a runbook expects a variable from its caller. It does not if it sets that variable
// itself on another path, or has misspelled one that it sets.
func (s Scope) expectsVariable(name string) bool {
	readsItself := lazyregexp.New(`\$\{?` + regexp.QuoteMeta(name) + `\b`)
	for _, m := range assignment.FindAllStringSubmatch(s.Source, -1) {
		var own []string
		for pair := range strings.FieldsSeq(m[1]) {
			variable, _, _ := strings.Cut(pair, "=")
			own = append(own, variable)
		}
		startsRunbook := strings.Contains(m[2], " ./") || strings.Contains(m[2], " $0") // as a text on its usage does
		if slices.Contains(own, name) && !readsItself.MatchString(m[0]) && !startsRunbook || misspells(name, own) {
			return false
		}
	}
	return !shellVariable.MatchString(name)
}
