package workstation

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// environmentName matches conventional environment variable names. trace.bash applies the same filter.
	environmentName = lazyregexp.New(`^[A-Z][A-Z0-9_]*$`)
	// readsEnvironment matches the ways in which Python and Ansible read a variable. Its group is the name.
	readsEnvironment = lazyregexp.New(`(?:environ(?:\.get)?|getenv|env['"],)[\s(\[]*['"]([A-Z][A-Z0-9_]*)['"]`)
)

// unsetWord returns a word for sh that lists the variables of a statement. Each that is set expands with a dash before it.
func unsetWord(stmt *syntax.Stmt) string {
	var names []string
	syntax.Walk(stmt, func(node syntax.Node) bool {
		if p, ok := node.(*syntax.ParamExp); ok && p.Param != nil && environmentName.MatchString(p.Param.Value) {
			names = append(names, " ${"+p.Param.Value+"+-}"+p.Param.Value)
		}
		_, isBlock := node.(*syntax.Block) // its statements are traced by themselves
		return !isBlock
	})
	return `"` + strings.Join(slices.Compact(names), "") + `"`
}

// cutUnset splits the flags of an event from the names of the unset variables that follow them.
func cutUnset(field string) (flags, unset string) {
	flags, unset, _ = strings.Cut(field, " ")
	names := slices.DeleteFunc(strings.Fields(unset), func(name string) bool { return !environmentName.MatchString(name) })
	return flags, strings.Join(names, " ")
}

// unsetVariables returns a sighting for each variable that a shell's last commands have read, and that was not set. If the shell
// has failed, it adds those that Python or Ansible reads in the runbook, and that --env lacks.
func unsetVariables(rb *runbook.Runbook, shell harness.TracedShell) (seen []harness.Sighting) {
	add := func(name, place string) {
		if !slices.ContainsFunc(seen, func(s harness.Sighting) bool { return s.Missing.Name == name }) {
			missing := harness.Lack{Kind: harness.LacksVariable, Name: name, Host: shell.Host, Place: place}
			seen = append(seen, harness.Sighting{Missing: missing, Line: place, Probe: true})
		}
	}
	for _, m := range readsEnvironment.FindAllStringSubmatch(shellscan.WithoutComments(rb.Source), -1) {
		if shell.Failed && !slices.Contains(rb.Variables(), m[1]) {
			add(m[1], "")
		}
	}
	for _, c := range shell.Commands {
		for name := range strings.FieldsSeq(c.Unset) {
			add(name, c.Place)
		}
	}
	return seen
}
