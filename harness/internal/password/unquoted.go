package password

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// maxLineBreaks is the most lines of one value that are masked. It is assumed for the content of a file.
const maxLineBreaks = 1000

// unquotedValues has the values with a blank or a line break. dash prints them without quotes, and so does bash in [[ ]], so the
// output does not show where they end. A key is a variable or a builtin, and has the number of line breaks in its values.
type unquotedValues map[string]int

// learn finds such values in the text of a file.
func (u unquotedValues) learn(text string) {
	if !strings.Contains(text, "=") {
		return
	}
	tree, err := shellscan.Parse("", text)
	if err != nil { // no shell can source it
		return
	}

	// A script may end with an assignment, and then its caller's output would be masked as the rest of a file's content.
	mayBeSourced := !strings.HasPrefix(text, "#!") || onlyAssigns(tree)
	var visit func(syntax.Node) bool
	visit = func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.FuncDecl:
			outer := mayBeSourced
			mayBeSourced = false
			syntax.Walk(n.Body, visit)
			mayBeSourced = outer
			return false
		case *syntax.Assign:
			if n.Name != nil && n.Value != nil {
				u.add(n.Name.Value, n.Value, mayBeSourced)
			}
		case *syntax.ParamExp:
			if n.Param != nil && n.Exp != nil && n.Exp.Word != nil && n.Exp.Op == syntax.AssignUnsetOrNull {
				u.add(n.Param.Value, n.Exp.Word, mayBeSourced)
			}
		case *syntax.TestClause:
			u.add("[[", n.X, false)
		case *syntax.CallExpr:
			if len(n.Args) > 1 && hasValues.MatchString(n.Args[0].Lit()+" ") {
				u.add(n.Args[0].Lit(), n, mayBeSourced)
			}
		}
		return true
	}
	syntax.Walk(tree, visit)
}

// add notes a value if it has a blank or a line break, also through a variable. With countsFiles, so does $(cat FILE).
func (u unquotedValues) add(key string, value syntax.Node, countsFiles bool) {
	breaks := 0
	hasBlank := false
	literal := func(text string) {
		breaks += strings.Count(text, "\n")
		hasBlank = hasBlank || strings.Contains(text, " ")
	}
	syntax.Walk(value, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Lit:
			literal(n.Value)
		case *syntax.SglQuoted:
			literal(n.Value)
		case *syntax.ParamExp:
			if n.Param != nil {
				inner, isKnown := u[n.Param.Value]
				breaks += inner
				hasBlank = hasBlank || isKnown
			}
		case *syntax.CmdSubst:
			if countsFiles && slices.ContainsFunc(n.Stmts, printsFile) {
				breaks += maxLineBreaks
			}
			return false
		}
		return true
	})
	if hasBlank || breaks > 0 {
		u[key] = max(u[key], min(breaks, maxLineBreaks))
	}
}

func printsFile(statement *syntax.Stmt) bool {
	call, ok := statement.Cmd.(*syntax.CallExpr)
	return ok && len(call.Args) > 0 && call.Args[0].Lit() == "cat"
}

func onlyAssigns(script *syntax.File) bool {
	for _, statement := range script.Stmts {
		if call, ok := statement.Cmd.(*syntax.CallExpr); ok && len(call.Args) > 0 && !hasValues.MatchString(call.Args[0].Lit()+" ") {
			return false
		}
	}
	return true
}
