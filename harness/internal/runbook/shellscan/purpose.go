package shellscan

import (
	"slices"
	"strings"
)

// PurposeOf returns the purpose of a text with these calls.
func PurposeOf(calls []Call) (purpose Purpose) {
	for i, c := range calls {
		judgesHealth := i > 0 && calls[i-1].Is(TestsHealth) && calls[i-1].Output == Piped && slices.Contains([]string{"grep", "jq", "tee"}, c.Program)
		if c.Function == "" && !judgesHealth {
			purpose = max(purpose, c.purpose())
		}
	}
	return purpose
}

func (c Call) purpose() Purpose {
	purpose := c.Action.Purpose()
	switch {
	case c.Unparsed:
		return Change
	case purpose == Preparation && slices.ContainsFunc(c.Args, func(arg string) bool { return strings.Contains(arg, "manifests") }):
		return Change // the kubelet starts a Pod for a file in its manifests directory
	case c.Negated, c.Program == "systemctl" && hasFlag("-q --quiet")(c.Args):
		return max(purpose, Guard)
	case purpose == Query && c.Output == Piped: // a filter such as grep may fail on an empty result that is correct
		return Display
	}
	return purpose
}

// OnlyWatches reports whether calls are one pipeline that shows something until Ctrl-C.
func OnlyWatches(calls []Call) bool {
	if PurposeOf(calls) > Query {
		return false
	}
	pipeline := slices.DeleteFunc(slices.Clone(calls), func(c Call) bool { return c.Substituted })
	for i, c := range pipeline {
		endsPipe := slices.Contains([]string{"head", "sed", "awk"}, c.Program) || (c.Program == "grep" && HasShort(c.Args, 'm'))
		if c.Background || endsPipe || slices.Contains(c.Wrappers, "timeout") || (c.Output != Piped && i+1 < len(pipeline)) {
			return false
		}
	}
	return len(pipeline) > 0 && pipeline[0].Endless() != ""
}

// StartsEtcd reports whether a call starts etcd's unit, which may wait until the cluster has a quorum.
func (c Call) StartsEtcd() bool {
	isEtcd := func(unit string) bool { return strings.HasPrefix(unit, "etcd") }
	return c.Is(Starts, Restarts) && slices.Contains(strings.Fields(services), c.Program) && slices.ContainsFunc(c.Operands(), isEtcd)
}

// Runs reports whether a command, as bash's DEBUG trap shows it, runs a program or a builtin. An assignment, [[ ]] and the head
// of a loop do not.
func Runs(text string) bool {
	return slices.ContainsFunc(Calls(text), func(c Call) bool {
		isSyntax := c.Is(Assigns) || slices.Contains([]string{"for", "select", "case", "[["}, c.Program)
		return !c.Substituted && (!isSyntax || len(c.Wrappers) > 0)
	})
}
