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
	// firstAssignment matches from an assignment that begins a line to the end of the text, because without a parser it is unknown
	// where a value ends.
	firstAssignment = lazyregexp.New(`(?ms)^([ \t]*(?:` + beforeValue + `|` + beforeOtherValue + `)).+`)
	// firstAssignmentInFile also matches from an assignment that follows an operator or a keyword.
	firstAssignmentInFile = lazyregexp.New(`(?ms)((?:^|[;&|{()!]|\b(?:if|elif|then|else|while|until|do) )[ \t]*` +
		`(?:` + beforeValue + `|` + beforeOtherValue + `)).+`)
)

// WithoutValues masks the literal values that shell text assigns, whatever the names of the variables are. That includes the
// literal input of the commands in a value, and what they print with echo or printf. Variables and other arguments stay, and so does
// an assignment that applies to one known program. Each line keeps its number.
func WithoutValues(script string) string { return withoutValues(script, firstAssignment) }

// FileWithoutValues is WithoutValues for a whole sourced file. It masks more of a text that does not parse. That would not suit a
// single line or a cut command, which often does not parse, and whose programs the checks read.
func FileWithoutValues(text string) string { return withoutValues(text, firstAssignmentInFile) }

func withoutValues(script string, unparsedValue *lazyregexp.Regexp) string {
	script = commentedAssignment.ReplaceAllString(script, "${1}"+mask)
	tree, err := parseForOffsets(script)
	if err != nil { // it was cut, or only bash accepts it
		return unparsedValue.ReplaceAllString(script, "${1}"+mask)
	}

	var values []span
	syntax.Walk(tree, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Stmt:
			values = append(values, valuesOfBuiltin(script, n)...)
		case *syntax.CallExpr:
			if len(n.Assigns) > 0 && !callsKnownProgram(n) { // the shell takes the second word of an unquoted value for a program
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
	return withoutSpans(script, values)
}

// valuesOfBuiltin returns the literal values that a command such as read or eval assigns.
func valuesOfBuiltin(script string, command *syntax.Stmt) (found []span) {
	switch program, args := programOf(command); program {
	case "": // a loop or a group passes its input to the commands in it
		if slices.ContainsFunc(command.Redirs, isDocument) && hasRead(command) {
			for _, redirect := range command.Redirs {
				found = append(found, documentIn(redirect)...)
			}
		}
	case "read", "mapfile", "readarray", "source", ".":
		return inputsIn(command)
	case "export", "declare", "typeset", "readonly", "local": // after builtin or a backslash, the parser takes it for any program
		for _, word := range args {
			found = append(found, literalsAfter("=", script, word)...)
		}
	case "printf":
		if len(args) > 2 && args[0].Lit() == "-v" {
			return printedBy(command, args[2:])
		}
	case "eval":
		return append(inputsIn(command), valuesOfEval(script, args)...)
	}
	return found
}

func hasRead(command *syntax.Stmt) bool {
	for node := range syntax.Preorder(command) {
		if inner, ok := node.(*syntax.Stmt); ok {
			if program, _ := programOf(inner); program == "read" {
				return true
			}
		}
	}
	return false
}

// valuesOfEval returns the literal text in the arguments of eval, from the first value that they assign.
func valuesOfEval(script string, args []*syntax.Word) []span {
	if len(args) == 0 {
		return nil
	}
	text := script[args[0].Pos().Offset():args[len(args)-1].End().Offset()]
	for _, c := range shellscan.Calls("eval " + text) {
		hasComputedName := strings.Contains(c.Path, "=")
		if c.Substituted || c.Host != "" || (!c.Is(shellscan.Assigns) && !hasComputedName) {
			continue
		}
		name, _, _ := strings.Cut(c.Text, "=")
		if !strings.Contains(text, name+"=") { // the name has quotes there, so the first equals sign must do
			name = ""
		}
		return literalsAfter(name+"=", script, args...)
	}
	return nil
}

// callsKnownProgram is isKnownProgram for a command whose subcommand may be computed, as in `etcdctl "$@"`.
func callsKnownProgram(call *syntax.CallExpr) bool {
	argv := wordsOfCall(call)
	return isKnownProgram(argv) || (len(argv) > 0 && slices.Contains([]string{"etcdctl", "etcdutl"}, path.Base(argv[0])))
}

func isKnownProgram(argv []string) bool {
	isKnown := func(c shellscan.Call) bool { return !c.Is(shellscan.Other) }
	return len(argv) > 0 && slices.ContainsFunc(shellscan.Of(argv), isKnown)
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
			found = append(found, literalsAfter("=", script, a.Value)...)
		default:
			found = append(found, literalsIn(a.Value.Parts)...)
		}
	}
	return found
}
