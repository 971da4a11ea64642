package workstation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// posixTracer is the equivalent of trace.bash for sh, which has no DEBUG trap and no descriptors above 9. Its arguments are the
// last exit status, the file and line, the command, the flags and the variables' values. It returns that status, to preserve
// $?.
const posixTracer = `__firedrill() { [ -e "/proc/${FIREDRILL_TRACER:-self}" ] || return "$1"; ` +
	`[ ! /dev/stdin -ef ` + ownDir + `/input ] || set -- "$1" "$2" "$3" "i$4" "$5"; ` +
	`case $5 in *[![:print:]` + valueSeparator + valueEnd + `]*) set -- "$1" "$2" "$3" "$4" '' ;; esac; ` +
	`set -- "$1" "$2${__firedrill_caller-}${FIREDRILL_CALLER:+` + newline + `$FIREDRILL_CALLER}" "$3" "$4" "$5"; ` +
	`command printf '\036firedrill\037command\037%s\037%s\037%s\037%s\037%s\034%.2000s\n' "$1" "${__firedrill_level-100}" "$2" "$4" "$3" "$5" >/dev/fd/251 && ` +
	`{ [ -n "${FIREDRILL_BASTION-}" ] || command read -r __firedrill </dev/fd/250; }; export FIREDRILL_AT="$2"; return "$1"; }; `

// posixArgument is called at the start of a command substitution in another command's arguments. It takes the last exit status,
// and the outer command's file and line.
const posixArgument = `__firedrill_argument() { __firedrill_level=$((${__firedrill_level-100} | 1)) __firedrill_caller="` + newline + `$2${__firedrill_caller-}"; return "$1"; }; `

// tracedFile has the result of tracedPOSIX.
const tracedFile = ownDir + "/traced.sh"

// maxTraced is how many characters of a command are reported, as in trace.bash.
const maxTraced = 900

// tracedPOSIX returns a script for sh with a call of posixTracer before each command. All lines keep their numbers. It returns
// "" if the script is not POSIX.
func tracedPOSIX(name string, source []byte) string {
	file, err := shellscan.ParsePOSIX(name, string(source))
	if err != nil {
		return ""
	}
	calls := map[uint]string{}
	functions := map[string]bool{}
	operands := map[*syntax.Stmt]bool{}
	handlers := trapHandlers(file)
	inHandler := uint(0)
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Word:
			return false
		case *syntax.FuncDecl:
			functions[n.Name.Value] = true
			operands[n.Body] = true
			if slices.Contains(handlers, n.Name.Value) {
				inHandler = n.End().Offset()
			}
		case *syntax.Stmt:
			call, simple := n.Cmd.(*syntax.CallExpr)
			list, joined := n.Cmd.(*syntax.BinaryCmd)
			if joined {
				operands[list.X] = true
				operands[list.Y] = true
			}
			if !operands[n] && (joined || simple) {
				flags := ""
				if simple && len(call.Args) > 0 && functions[call.Args[0].Lit()] {
					flags += "f"
				}
				if n.Pos().Offset() < inHandler {
					flags += "t"
				}
				shown := strings.ReplaceAll(words.Clip(printed(n), maxTraced), "\n", newline)
				calls[n.Pos().Offset()] = fmt.Sprintf(`{ __firedrill $? %s %s '%s'%s %s && :; } 2>/dev/null && :; `, words.SingleQuote(fmt.Sprint(name, ":", n.Pos().Line())), words.SingleQuote(shown), flags, unsetWord(n), valuesWord(n))
			}
		}
		return true
	})
	observePOSIX(file, calls)
	for at, line := range functionsInArguments(file, functions) {
		calls[at] = fmt.Sprintf(`{ __firedrill_argument $? %s && :; } 2>/dev/null && :; `, words.SingleQuote(fmt.Sprint(name, ":", line))) + calls[at]
	}
	traced := []string{posixTracer, posixArgument, posixObserver}
	done := uint(0)
	for _, at := range slices.Sorted(maps.Keys(calls)) {
		traced = append(traced, string(source[done:at]), calls[at])
		done = at
	}
	return strings.Join(append(traced, string(source[done:])), "")
}

// functionsInArguments returns the offset of each substitution that calls a function for a command's argument, with that command's line.
func functionsInArguments(file *syntax.File, functions map[string]bool) map[uint]uint {
	lines := map[uint]uint{}
	isFunction := func(c shellscan.Call) bool { return functions[c.Outermost()] }
	for node := range syntax.Preorder(file) {
		call, ok := node.(*syntax.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		for part := range syntax.Preorder(call) {
			if s, ok := part.(*syntax.CmdSubst); ok && len(s.Stmts) > 0 && slices.ContainsFunc(shellscan.Calls(printed(s.Stmts[0])), isFunction) {
				lines[s.Stmts[0].Pos().Offset()] = call.Pos().Line()
			}
		}
	}
	return lines
}

// trapHandlers returns the first words of a script's traps.
func trapHandlers(file *syntax.File) (names []string) {
	for node := range syntax.Preorder(file) {
		if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) > 1 && call.Args[0].Lit() == "trap" {
			name, _, _ := strings.Cut(strings.Trim(printed(call.Args[1]), `"'`), " ")
			names = append(names, name)
		}
	}
	return names
}

func printed(node syntax.Node) string {
	var text strings.Builder
	_ = syntax.NewPrinter(syntax.SingleLine(true)).Print(&text, node) // writes to a strings.Builder cannot fail
	return text.String()
}
