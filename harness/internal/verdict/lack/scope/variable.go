package scope

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// bashVariables are set by bash itself, as are those that begin with BASH. If one is unset, the script uses the wrong shell or
// has a bug.
var bashVariables = strings.Fields("UID EUID HOSTNAME RANDOM SECONDS EPOCHSECONDS PIPESTATUS FUNCNAME OSTYPE REPLY OPTARG")

// expectsVariable reports whether a runbook expects a variable from its caller. It does not if it sets that variable
// itself on another path, or has misspelled one that it sets.
func (s Scope) expectsVariable(name string) bool {
	for _, c := range s.Calls {
		if !c.Is(shellscan.Assigns) || len(c.Wrappers) > 0 {
			continue
		}
		for _, arg := range c.Args {
			own, value, assigns := strings.Cut(arg, "=")
			setsItself := own == name && !reads(value, name)
			if assigns && (setsItself || misspells(name, []string{own})) {
				return false
			}
		}
	}
	return !slices.Contains(bashVariables, name) && !strings.HasPrefix(name, "BASH")
}

func reads(value, name string) bool {
	return slices.ContainsFunc(shellscan.Variables(value), func(v shellscan.Variable) bool { return v.Name == name })
}
