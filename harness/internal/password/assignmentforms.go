package password

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// literalForProgram captures `NAME=VALUE` and its name before a program. It also matches within quotes, as in a command for ssh.
	literalForProgram = lazyregexp.New(`\b((\w+)=[\w./:,-]+) +(?:\w+=(?:"\$\w+"|[^\s'"]*) +)*[\w./$"@{}-]+(?:[\s'";]|$)`)
	// runsPath matches variables before the path of a program.
	runsPath = lazyregexp.New(`^(?:\w+=\S* )+\.{0,2}/`)
)

// assignmentForms records how the user's files assign each variable. dash echoes `A='one two'` and `A=one two` alike, so only the
// files tell a value with a blank from a program that gets a variable.
type assignmentForms struct {
	mayHaveBlank map[string]bool            // by variable
	words        map[string]map[string]bool // literal words of commands, or "", by the first variable that is assigned for the command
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
		*a = assignmentForms{mayHaveBlank: map[string]bool{}, words: map[string]map[string]bool{}}
	}

	for _, match := range literalForProgram.FindAllStringSubmatch(text, -1) {
		a.addWord(match[2], match[1])
	}
	syntax.Walk(tree, func(node syntax.Node) bool {
		call, ok := node.(*syntax.CallExpr)
		switch {
		case !ok || len(call.Assigns) == 0:
		case len(call.Args) > 0:
			a.addWord(call.Assigns[0].Name.Value, firstLiteral(call.Args))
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

func (a *assignmentForms) addWord(variable, word string) {
	if a.words[variable] == nil {
		a.words[variable] = map[string]bool{}
	}
	a.words[variable][word] = true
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
	return hasKnownWord || (len(known) > 0 && runsPath.MatchString(command))
}
