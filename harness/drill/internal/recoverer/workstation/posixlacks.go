package workstation

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// posixObserver reports a missing program or file, because sh has no hook for a command that it does not find. Its arguments
// are the last status, which it returns, "lack" or "probe", the kind, and the command.
const posixObserver = `__firedrill_needs() { case $3 in file) [ -e "${4-/}" ] ;; *) command -v -- "${4-:}" >/dev/null ;; esac || ` +
	`command printf '\036firedrill\037%s\037\037\037%s\037%.200s\037%.900s\n' "$2" "$3" "$4" "$*" >/dev/fd/251; return "$1"; }; `

// plainWord matches a word that can be expanded twice without an effect.
var plainWord = lazyregexp.New(`^([\w./:=@~"-]|\$[\w@]|\$\{\w+\})+$`)

// observerCall returns the call of posixObserver that comes before a command, "" if it needs none.
func observerCall(call *syntax.CallExpr) string {
	var args []string
	for _, arg := range call.Args {
		if text := printed(arg); plainWord.MatchString(text) || text == "[" {
			args = append(args, text)
		} else if len(args) == 0 {
			return ""
		}
	}
	needs := func(how string, args ...string) string {
		return `{ __firedrill_needs $? ` + how + " " + unset.ReplaceAllString(strings.Join(args, " "), "$${$1$2-}") + ` && :; } 2>/dev/null && :; `
	}
	text := strings.Join(args, " ") + " "
	switch {
	case len(args) == 0 || slices.ContainsFunc(call.Assigns, func(a *syntax.Assign) bool { return a.Name.Value == "PATH" }):
		return ""
	case traced.Probes(text):
		return needs("probe program", args[len(args)-1])
	case traced.Tests(text) && len(args) == 3 && args[1] == "-x":
		return needs("probe program", args[2])
	case traced.Tests(text) && len(args) == 3 && slices.Contains([]string{"-d", "-e", "-f", "-r", "-s"}, args[1]):
		return needs("probe file", args[2])
	case !traced.Works(harness.TracedCommand{Text: text}) || slices.Contains([]string{"exec", "set", "trap", "export"}, args[0]):
		return ""
	}
	return needs("lack program", args...)
}

// unset matches a variable. It gets a default, so that `set -u` fails in the command itself, with its message.
var unset = lazyregexp.New(`\$\{(\w+)\}|\$([A-Za-z_]\w*|\d)`)

// observePOSIX adds the texts that put each command into a group with its observerCall, by their offsets in the script.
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
		from, to := call.Pos().Offset(), call.End().Offset()
		for _, r := range stmt.Redirs {
			from, to = min(from, r.Pos().Offset()), max(to, r.Word.End().Offset())
		}
		if observer := observerCall(call); observer != "" {
			inserts[from] += "{ " + observer
			inserts[to] = "; }" + inserts[to]
		}
		return true
	})
}
