package password

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// maxQuoting is the most levels of quotes in which commands are found, as in `ssh m1 "sh -c 'command'"`.
const maxQuoting = 2

var (
	// runsPath matches variables before the path of a program.
	runsPath = lazyregexp.New(`^(?:\w+=\S* )+\.{0,2}/`)
	// unescaper removes the escapes of double quotes and of a here-document.
	unescaper = strings.NewReplacer(`\"`, `"`, `\$`, `$`, `\\`, `\`)
)

// assignmentForms records how the user's files assign each variable. dash echoes `A='one two'` and `A=one two` alike, so only the
// files tell a value with a blank from a program that gets a variable.
type assignmentForms struct {
	mayHaveBlank map[string]bool // by variable
	// words has the words that identify a command, by the first variable that is assigned for it: a literal `NAME=VALUE`, and the
	// first literal argument. The latter is "" if all arguments are expanded or quoted.
	words map[string]map[string]bool
}

// learn finds the assignments in the text of a file.
func (a *assignmentForms) learn(text string) {
	tree, ok := parseIfAssigns(text)
	if !ok {
		return
	}
	if a.mayHaveBlank == nil {
		*a = assignmentForms{mayHaveBlank: map[string]bool{}, words: map[string]map[string]bool{}}
	}

	syntax.Walk(tree, func(node syntax.Node) bool {
		if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) == 0 {
			for _, assignment := range call.Assigns {
				if assignment.Value != nil && hasBlankOrExpansion(assignment.Value) {
					a.mayHaveBlank[assignment.Name.Value] = true
				}
			}
		}
		return true
	})
	a.learnCommands(text, tree, 0)
}

// parseIfAssigns parses a script, unless it cannot assign a variable.
func parseIfAssigns(text string) (*syntax.File, bool) {
	if !strings.Contains(text, "=") {
		return nil, false
	}
	tree, err := shellscan.Parse("", text)
	return tree, err == nil
}

// learnCommands finds the commands that get a variable. Another shell may run the text in quotes or in a here-document. That may
// also be a message, so there only a known program counts.
func (a *assignmentForms) learnCommands(text string, tree *syntax.File, quoting int) {
	syntax.Walk(tree, func(node syntax.Node) bool {
		call, ok := node.(*syntax.CallExpr)
		if ok && len(call.Assigns) > 0 && len(call.Args) > 0 && (quoting == 0 || callsKnownProgram(call)) {
			a.addCommand(call)
		}
		return true
	})
	if quoting == maxQuoting {
		return
	}

	syntax.Walk(tree, func(node syntax.Node) bool {
		inner := quotedText(text, node)
		if innerTree, ok := parseIfAssigns(inner); ok {
			a.learnCommands(inner, innerTree, quoting+1)
		}
		return inner == ""
	})
}

// quotedText returns the text within quotes or in a here-document, and "" for any other node.
func quotedText(script string, node syntax.Node) string {
	switch n := node.(type) {
	case *syntax.SglQuoted:
		return n.Value
	case *syntax.DblQuoted:
		return unescaper.Replace(script[n.Left.Offset()+1 : n.Right.Offset()])
	case *syntax.Redirect:
		if n.Hdoc != nil {
			return unescaper.Replace(script[n.Hdoc.Pos().Offset():n.Hdoc.End().Offset()])
		}
	}
	return ""
}

func (a *assignmentForms) addCommand(call *syntax.CallExpr) {
	first := call.Assigns[0]
	variable := first.Name.Value
	if a.words[variable] == nil {
		a.words[variable] = map[string]bool{}
	}
	a.words[variable][firstLiteral(call.Args)] = true
	if first.Value != nil && first.Value.Lit() != "" {
		a.words[variable][variable+"="+first.Value.Lit()] = true
		a.words[variable][variable+"="+mask] = true // in an output that is masked again
	}
}

func firstLiteral(words []*syntax.Word) string {
	for _, word := range words {
		if literal := word.Lit(); literal != "" {
			return literal
		}
	}
	return ""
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

// runsProgram reports whether an echoed command looks like one that the files run with this variable.
func (a *assignmentForms) runsProgram(variable, command string) bool {
	known := a.words[variable]
	hasKnownWord := slices.ContainsFunc(strings.Fields(command), func(word string) bool { return known[word] })
	return hasKnownWord || (known[""] && runsPath.MatchString(command))
}
