package password

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const beforeValue = `(?:(?:export|declare|typeset|readonly|local)(?:[ \t]+-\w+)*[ \t]+)?["']?\w+\+?=`

var (
	commentedAssignment = lazyregexp.New(`(?m)^([ \t]*#[# \t]*` + beforeValue + `).+`)
	// firstAssignment matches to the end of a text, because without a parser it is unknown where a value ends.
	firstAssignment = lazyregexp.New(`(?ms)^([ \t]*` + beforeValue + `).+`)
)

// WithoutValues masks the literal values that shell text assigns outside functions, whatever the names of the variables are.
// The variables and commands in a value stay, and so does an assignment that applies to one command. Each line keeps its number.
func WithoutValues(script string) string {
	script = commentedAssignment.ReplaceAllString(script, "${1}"+mask)
	tree, err := shellscan.Parse("", script)
	if err != nil { // a trace cuts a long command
		return firstAssignment.ReplaceAllString(script, "${1}"+mask)
	}

	var values []span
	syntax.Walk(tree, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.FuncDecl:
			return false
		case *syntax.CallExpr:
			if len(n.Args) == 0 {
				values = append(values, assignedLiterals(script, n.Assigns)...)
			}
		case *syntax.DeclClause:
			values = append(values, assignedLiterals(script, n.Args)...)
		case *syntax.ParamExp:
			if n.Exp != nil && n.Exp.Word != nil && (n.Exp.Op == syntax.AssignUnset || n.Exp.Op == syntax.AssignUnsetOrNull) {
				values = append(values, literalsIn(n.Exp.Word.Parts)...)
			}
		}
		return true
	})

	slices.SortFunc(values, func(a, b span) int { return b.start - a.start })
	for _, v := range values {
		if value := script[v.start:v.end]; value != "" {
			lineBreaks := strings.Repeat("\n", strings.Count(value, "\n"))
			script = script[:v.start] + mask + lineBreaks + script[v.end:]
		}
	}
	return script
}

// assignedLiterals returns the literal parts of the values that a command assigns.
func assignedLiterals(script string, assignments []*syntax.Assign) (found []span) {
	for _, a := range assignments {
		switch {
		case a.Array != nil:
			for _, element := range a.Array.Elems {
				if element.Value != nil {
					found = append(found, literalsIn(element.Value.Parts)...)
				}
			}
		case a.Value == nil:
		case a.Naked: // an option, or a quoted assignment as in export "NAME=VALUE"
			name, _, hasValue := strings.Cut(script[a.Pos().Offset():a.End().Offset()], "=")
			valueStart := int(a.Pos().Offset()) + len(name) + 1
			for _, s := range literalsIn(a.Value.Parts) {
				if hasValue && s.end > valueStart {
					found = append(found, span{start: max(s.start, valueStart), end: s.end})
				}
			}
		default:
			found = append(found, literalsIn(a.Value.Parts)...)
		}
	}
	return found
}

// literalsIn returns the literal text in a word, including the defaults of its variables, without the quotes.
func literalsIn(parts []syntax.WordPart) (found []span) {
	for _, part := range parts {
		end := int(part.End().Offset())
		switch p := part.(type) {
		case *syntax.Lit:
			found = append(found, span{start: int(p.Pos().Offset()), end: end})
		case *syntax.SglQuoted:
			start := int(p.Pos().Offset()) + 1
			if p.Dollar {
				start++
			}
			found = append(found, span{start: start, end: end - 1})
		case *syntax.DblQuoted:
			found = append(found, literalsIn(p.Parts)...)
		case *syntax.ParamExp:
			if p.Exp != nil && p.Exp.Word != nil && (p.Exp.Op == syntax.DefaultUnset || p.Exp.Op == syntax.DefaultUnsetOrNull) {
				found = append(found, literalsIn(p.Exp.Word.Parts)...)
			}
		}
	}
	return found
}
