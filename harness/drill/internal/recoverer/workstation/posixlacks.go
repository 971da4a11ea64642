package workstation

import (
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// posixObserver reports a missing program or file, because sh has no hook for a command that it does not find. Its arguments
// are the last status, which it returns, "lack" or "probe", the kind, and the command.
const posixObserver = `__firedrill_needs() { case $3 in file) [ -e "${4-/}" ] ;; *) command -v -- "${4-:}" >/dev/null ;; esac || ` +
	`command printf '\036firedrill\037%s\037\037\037%s\037%.200s\037%.900s\n' "$2" "$3" "$4" "$*" >/dev/fd/251; return "$1"; }; `

// repeatable returns a word in a form that can be expanded without an effect; ok is false if it has none. Each variable gets a
// default, so that `set -u` fails in the command itself, with its message.
func repeatable(parts []syntax.WordPart) (word string, ok bool) {
	for _, part := range parts {
		text := printed(part)
		switch p := part.(type) {
		case *syntax.Lit:
			ok = text == "[" || !strings.ContainsFunc(text, isSpecial)
		case *syntax.DblQuoted:
			text, ok = repeatable(p.Parts)
			text = `"` + text + `"`
		case *syntax.ParamExp:
			name := strings.Trim(text, "${}")
			ok = p.Param != nil && name == p.Param.Value && !strings.ContainsFunc(name, isSpecial)
			if ok && name != "@" {
				text = "${" + name + "-}"
			}
		default:
			ok = false
		}
		if !ok {
			return "", false
		}
		word += text
	}
	return word, true
}

func isSpecial(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_./:=@~-", r)
}

// observerCall returns the call of posixObserver that comes before a command, "" if it needs none.
func observerCall(command *syntax.CallExpr) string {
	var args []string
	for _, arg := range command.Args {
		if word, ok := repeatable(arg.Parts); ok {
			args = append(args, word)
		} else if len(args) == 0 {
			return ""
		}
	}
	if len(args) == 0 || slices.ContainsFunc(command.Assigns, func(a *syntax.Assign) bool { return a.Name.Value == "PATH" }) {
		return ""
	}
	needs := func(how string, args ...string) string {
		return `{ __firedrill_needs $? ` + how + " " + strings.Join(args, " ") + ` && :; } 2>/dev/null && :; `
	}
	switch call := shellscan.Lookup(args); {
	case call.Is(shellscan.Probes):
		return needs("probe program", args[len(args)-1])
	case len(args) == 3 && call.TestsFile() && args[1] == "-x":
		return needs("probe program", args[2])
	case len(args) == 3 && call.TestsFile():
		return needs("probe file", args[2])
	case call.Program == "exec", call.Is(shellscan.Assigns, shellscan.Controls, shellscan.Exits, shellscan.Prints, shellscan.SetsUp, shellscan.Sleeps, shellscan.Tests):
		return ""
	}
	return needs("lack program", args...)
}

// observePOSIX adds to inserts, by offset in the script, the text that wraps each command in braces together with its
// observerCall.
func observePOSIX(file *syntax.File, inserts map[uint]string) {
	syntax.Walk(file, func(node syntax.Node) bool {
		stmt, ok := node.(*syntax.Stmt)
		if !ok {
			return true
		}
		call, simple := stmt.Cmd.(*syntax.CallExpr)
		if !simple || stmt.Background { // $! must stay the command's own process
			return !stmt.Background
		}
		from := call.Pos().Offset()
		to := call.End().Offset()
		for _, r := range stmt.Redirs {
			from = min(from, r.Pos().Offset())
			to = max(to, r.Word.End().Offset())
		}
		if observer := observerCall(call); observer != "" {
			inserts[from] += "{ " + observer
			inserts[to] = "; }" + inserts[to]
		}
		return true
	})
}
