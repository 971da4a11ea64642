package workstation

import (
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// expanded returns a command with the values of its variables, or "" if that changes nothing. It runs nothing, so a word
// with a substitution stays as it is typed, like a word with a variable whose value is not known.
func expanded(command string, known values) string {
	if len(known) == 0 {
		return ""
	}
	file, err := shellscan.Parse("", command)
	if err != nil {
		return ""
	}
	type replacement struct {
		from, to uint
		text     string
	}
	var all []replacement
	env := &environment{known: known, assigned: assignedIn(file)}
	arguments := map[*syntax.Word]bool{}
	documents := map[*syntax.Word]bool{}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.CallExpr:
			for _, arg := range n.Args {
				arguments[arg] = true
			}
		case *syntax.Redirect:
			documents[n.Hdoc] = true
		case *syntax.Word:
			if text, ok := env.expand(n, arguments[n]); ok && !documents[n] {
				all = append(all, replacement{n.Pos().Offset(), n.End().Offset(), text})
				return false
			}
			return !documents[n]
		case *syntax.ParamExp, *syntax.ArithmExp:
			return false
		}
		return true
	})
	if all == nil {
		return ""
	}
	slices.SortFunc(all, func(a, b replacement) int { return int(b.from) - int(a.from) })
	for _, r := range all {
		command = command[:r.from] + r.text + command[r.to:]
	}
	return strings.TrimSpace(command)
}

// assignedIn returns the variables that a command sets itself. Their known values are stale, because they were captured before
// it ran.
func assignedIn(file *syntax.File) (names []string) {
	for node := range syntax.Preorder(file) {
		switch n := node.(type) {
		case *syntax.WordIter:
			names = append(names, n.Name.Value)
		case *syntax.CallExpr:
			for _, a := range n.Assigns {
				if len(n.Args) == 0 {
					names = append(names, a.Name.Value)
				}
			}
			for _, arg := range n.Args {
				if n.Args[0].Lit() == "read" {
					names = append(names, arg.Lit())
				}
			}
		}
	}
	return names
}

// environment gives the variables to package expand.
type environment struct {
	known    values
	assigned []string
	missed   bool // a variable was asked for whose value is not known
}

func (e *environment) Each(func(string, expand.Variable) bool) {}

func (e *environment) Get(name string) expand.Variable {
	v, ok := e.known[name]
	if all, hasAll := e.known[positional]; hasAll {
		switch number, err := strconv.Atoi(name); {
		case name == "*":
			v = all
			ok = true
		case err == nil && number > len(all.List):
			ok = true
		case err == nil && number > 0:
			v = expand.Variable{Set: true, Kind: expand.String, Str: all.List[number-1]}
			ok = true
		}
	}
	always := name == "IFS" || name == "PWD" // package expand asks for these in every word
	e.missed = e.missed || (!ok && !always) || slices.Contains(e.assigned, name)
	return v
}

// expand returns a word with the values of its variables. An argument may become several words, or none.
func (e *environment) expand(word *syntax.Word, isArgument bool) (text string, ok bool) {
	var hasVariable bool
	for node := range syntax.Preorder(word) {
		switch n := node.(type) {
		case *syntax.CmdSubst, *syntax.ProcSubst:
			return "", false
		case *syntax.ParamExp:
			if n.Names != 0 {
				return "", false
			}
			hasVariable = true
		}
	}
	if !hasVariable {
		return "", false
	}
	var fields []string
	e.missed = false
	err := crew.Surely(func() (err error) { // package expand panics at an expansion that it does not know
		if config := (&expand.Config{Env: e}); isArgument {
			fields, err = expand.Fields(config, word)
		} else {
			text, err = expand.Literal(config, word)
			fields = []string{text}
		}
		return err
	})
	for i, field := range fields {
		if field == "" || strings.ContainsAny(field, " \t\n'\"\\$`;&|<>()#") { // glob patterns stay unquoted
			fields[i] = words.Quote(field)
		}
	}
	return strings.Join(fields, " "), err == nil && !e.missed
}
