package password

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// assignmentForms records how the user's files assign each variable. dash echoes `A='one two'` and `A=one two` alike, so only the
// files tell a value with a blank from a program that gets a variable.
type assignmentForms struct {
	mayHaveBlank map[string]bool     // by variable
	programs     map[string][]string // by the first variable that is assigned for them; "" if the shell expands one
}

// learn finds the assignments in the text of a file.
func (a *assignmentForms) learn(text string) {
	if !strings.Contains(text, "=") {
		return
	}
	tree, err := shellscan.Parse("", text)
	if err != nil { // no shell can source it
		return
	}
	if a.mayHaveBlank == nil {
		*a = assignmentForms{mayHaveBlank: map[string]bool{}, programs: map[string][]string{}}
	}

	syntax.Walk(tree, func(node syntax.Node) bool {
		call, ok := node.(*syntax.CallExpr)
		switch {
		case !ok || len(call.Assigns) == 0:
		case len(call.Args) > 0:
			a.addProgram(call.Assigns[0].Name.Value, call.Args[0].Lit())
		default:
			for _, assignment := range call.Assigns {
				if assignment.Value != nil && hasBlankOrExpansion(assignment.Value) {
					a.mayHaveBlank[assignment.Name.Value] = true
				}
			}
		}
		return true
	})
}

func (a *assignmentForms) addProgram(variable, program string) {
	if !slices.Contains(a.programs[variable], program) {
		a.programs[variable] = append(a.programs[variable], program)
	}
}

func hasBlankOrExpansion(value *syntax.Word) (found bool) {
	syntax.Walk(value, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Lit:
			found = found || strings.ContainsAny(n.Value, " \t\n")
		case *syntax.SglQuoted:
			found = found || strings.ContainsAny(n.Value, " \t\n")
		case *syntax.ParamExp, *syntax.CmdSubst:
			found = true
		}
		return !found
	})
	return found
}

// runsProgram reports whether an echoed command has a program that the files run with this variable.
func (a *assignmentForms) runsProgram(variable, command string) bool {
	programs, words := a.programs[variable], strings.Fields(command)
	if slices.Contains(programs, "") && !a.mayHaveBlank[variable] {
		return len(words) > 1
	}
	return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(programs, word) })
}
