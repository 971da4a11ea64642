package password

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	// assignmentStart matches NAME=, NAME+= and NAME[INDEX]=.
	assignmentStart = `\w+(?:\[[^=\n]*\])?\+?=`
	beforeValue     = `(?:(?:export|declare|typeset|readonly|local)(?:[ \t]+[-+\w]+)*[ \t]+)?["']?` + assignmentStart
	// beforeOtherValue matches the start of a default, of the input of read, and of the arguments of printf -v.
	beforeOtherValue = `: "?\$\{\w+:?=|(?:read|mapfile|readarray) [^<\n]*<<+|printf -v \w+ `
)

var (
	commentedAssignment = lazyregexp.New(`(?m)^([ \t]*#[# \t]*` + beforeValue + `).+`)
	// firstAssignment matches to the end of a text, because without a parser it is unknown where a value ends.
	firstAssignment = lazyregexp.New(`(?ms)^([ \t]*(?:` + beforeValue + `|` + beforeOtherValue + `)).+`)
)

// WithoutValues masks the literal values that shell text assigns, whatever the names of the variables are. That includes the
// literal input of the commands in a value, and what they print with echo or printf. Variables and other arguments stay, and so do
// local variables, and an assignment that applies to one known program. Each line keeps its number.
func WithoutValues(script string) string {
	script = commentedAssignment.ReplaceAllString(script, "${1}"+mask)
	tree, err := shellscan.Parse("", script)
	if err != nil { // it was cut, or only bash accepts it
		return firstAssignment.ReplaceAllString(script, "${1}"+mask)
	}

	var values []span
	syntax.Walk(tree, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Stmt:
			switch program, args := programOf(n); {
			case program == "read", program == "mapfile", program == "readarray":
				values = append(values, inputsIn(n)...)
			case program == "printf" && len(args) > 2 && args[0].Lit() == "-v":
				values = append(values, literalsInWords(args[2:])...)
			}
		case *syntax.CallExpr:
			if len(n.Assigns) > 0 && !callsKnownProgram(n) { // the shell takes the second word of an unquoted value for a program
				values = append(values, assignedLiterals(script, n.Assigns)...)
			}
		case *syntax.DeclClause:
			if n.Variant.Value != "local" {
				values = append(values, assignedLiterals(script, n.Args)...)
			}
		case *syntax.ParamExp:
			if n.Exp != nil && n.Exp.Word != nil && (n.Exp.Op == syntax.AssignUnset || n.Exp.Op == syntax.AssignUnsetOrNull) {
				values = append(values, literalsIn(n.Exp.Word.Parts)...)
			}
		}
		return true
	})
	return withoutSpans(script, values)
}

// withoutSpans masks parts of a script. Each line keeps its number.
func withoutSpans(script string, values []span) string {
	slices.SortFunc(values, func(a, b span) int { return a.start - b.start })
	var masked strings.Builder
	done := 0
	for _, v := range values {
		if v.start < done || v.start >= v.end {
			continue
		}
		masked.WriteString(script[done:v.start] + mask + strings.Repeat("\n", strings.Count(script[v.start:v.end], "\n")))
		done = v.end
	}
	return masked.String() + script[done:]
}

// programOf returns the base name of the program that a simple command runs, and its arguments.
func programOf(command *syntax.Stmt) (program string, args []*syntax.Word) {
	call, ok := command.Cmd.(*syntax.CallExpr)
	if !ok {
		return "", nil
	}
	for i, word := range call.Args {
		name := path.Base(strings.TrimPrefix(word.Lit(), `\`))
		if !slices.Contains([]string{"builtin", "command", "env"}, name) && !strings.HasPrefix(name, "-") {
			return name, call.Args[i+1:]
		}
	}
	return "", nil
}

func callsKnownProgram(call *syntax.CallExpr) bool {
	var argv []string
	for _, word := range call.Args {
		argv = append(argv, word.Lit())
	}
	return isKnownProgram(argv)
}

func isKnownProgram(argv []string) bool {
	isKnown := func(c shellscan.Call) bool { return !c.Is(shellscan.Other) }
	return len(argv) > 0 && slices.ContainsFunc(shellscan.Of(argv), isKnown)
}

// inputsIn returns the literal text that enters a command: from here-documents, here-strings, echo and printf. It omits messages,
// which go to standard error.
func inputsIn(command syntax.Node) (found []span) {
	syntax.Walk(command, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Stmt:
			if slices.ContainsFunc(n.Redirs, isToStderr) {
				return false
			}
			if program, args := programOf(n); program == "echo" || program == "printf" {
				found = append(found, literalsInWords(args)...)
				return false
			}
		case *syntax.Redirect:
			found = append(found, documentIn(n)...)
			return n.Op != syntax.WordHdoc && n.Hdoc == nil
		}
		return true
	})
	return found
}

func isToStderr(redirect *syntax.Redirect) bool {
	isOfStdout := redirect.N == nil || redirect.N.Value == "1"
	target := redirect.Word.Lit()
	return isOfStdout && ((redirect.Op == syntax.DplOut && target == "2") || target == "/dev/stderr")
}

// documentIn returns the literal text of a here-document or a here-string.
func documentIn(redirect *syntax.Redirect) (found []span) {
	switch {
	case redirect.Op == syntax.WordHdoc:
		return literalsIn(redirect.Word.Parts)
	case redirect.Hdoc != nil:
		end := redirect.Hdoc.End() // after the delimiter
		delimiterLine := int(end.Offset()-end.Col()) + 1
		for _, s := range literalsIn(redirect.Hdoc.Parts) {
			found = append(found, span{start: s.start, end: min(s.end, delimiterLine)})
		}
	}
	return found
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

func literalsInWords(words []*syntax.Word) (found []span) {
	for _, word := range words {
		found = append(found, literalsIn(word.Parts)...)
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
		case *syntax.CmdSubst:
			found = append(found, inputsIn(p)...)
		case *syntax.ParamExp:
			if p.Exp != nil && p.Exp.Word != nil && (p.Exp.Op == syntax.DefaultUnset || p.Exp.Op == syntax.DefaultUnsetOrNull) {
				found = append(found, literalsIn(p.Exp.Word.Parts)...)
			}
		}
	}
	return found
}
