package page

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// entry is one complete shell command in a block, which may span several lines, with the comments around it.
type entry struct {
	lines []line
	first line // the line on which the command starts
	text  string
	stmts []*syntax.Stmt // nil: text has a syntax error, which bash will report
	calls []shellscan.Call
}

// entriesOf splits the lines of a block into entries. Everything from a syntax error onwards becomes one entry.
func entriesOf(lines []line) (entries []entry) {
	var starts []int // indexes of lines
	end := 0         // the index after the last statement
	for stmt, err := range shellscan.Statements(textOf(lines)) {
		if err != nil {
			if at := slices.IndexFunc(lines[end:], line.isCommand); at >= 0 && statementsOf(textOf(lines[:end])) != nil {
				starts = append(starts, end+at)
			}
			break
		}
		if at := int(stmt.Pos().Line()) - 1; at >= end {
			starts = append(starts, at)
		}
		end = min(int(stmt.End().Line()), len(lines))
	}
	if at := slices.IndexFunc(lines, line.isCommand); len(starts) == 0 && at >= 0 {
		starts = []int{at}
	}
	for i, start := range starts {
		from := start
		to := len(lines)
		if i == 0 {
			from = 0
		}
		if i+1 < len(starts) {
			to = starts[i+1]
		}
		text := textOf(lines[from:to])
		entries = append(entries, entry{lines: lines[from:to], first: lines[start], text: text, stmts: statementsOf(text), calls: shellscan.Calls(text)})
	}
	return entries
}

func statementsOf(text string) []*syntax.Stmt {
	file, err := shellscan.Parse("", text)
	if err != nil {
		return nil
	}
	return file.Stmts
}

// login returns the shell that the entry opens.
func (e entry) login() (shellscan.Login, bool) {
	for _, c := range e.calls {
		if l, ok := c.Login(); ok {
			return l, true
		}
	}
	return shellscan.Login{}, false
}

// isOneCommand reports whether the entry has one call, besides those that compute its arguments.
func (e entry) isOneCommand() bool {
	return len(slices.DeleteFunc(slices.Clone(e.calls), func(c shellscan.Call) bool { return c.Substituted })) == 1
}

// startsJob reports whether the entry starts a background job, which only the same shell can wait for.
func (e entry) startsJob() (starts bool) {
	syntax.Walk(&syntax.File{Stmts: e.stmts}, func(node syntax.Node) bool {
		if stmt, ok := node.(*syntax.Stmt); ok && stmt.Background {
			starts = true
		}
		return !starts
	})
	return starts
}

// setsErrexit reports in ok whether the entry begins with `set -e` or `set +e`. on is true for `set -e`.
func (e entry) setsErrexit() (on, ok bool) {
	if len(e.calls) == 0 || e.calls[0].Outermost() != "set" {
		return false, false
	}
	args := e.calls[0].Args
	for i, arg := range args {
		if len(arg) > 1 && (arg[0] == '-' || arg[0] == '+') && (strings.Contains(arg, "e") || (i+1 < len(args) && args[i+1] == "errexit")) {
			return arg[0] == '-', true
		}
	}
	return false, false
}

// needsLastShell reports whether the entry uses $! or PIPESTATUS, and so must run in the same shell process as the previous
// line.
func (e entry) needsLastShell() bool {
	return slices.ContainsFunc(shellscan.Variables(e.first.text), func(v shellscan.Variable) bool { return v.Name == "!" || v.Name == "PIPESTATUS" })
}

// innerMark returns the number of a line in the middle of the command at which an annotation changes the host or the Rule, or
// 0.
func (e entry) innerMark() int {
	for _, l := range e.lines {
		if l.isCommand() && l.mark.first > e.first.mark.first && (l.mark.on != e.first.mark.on || l.mark.rule != e.first.mark.rule) {
			return l.number
		}
	}
	return 0
}

// logsOut reports whether the entry is only `exit`.
func (e entry) logsOut() bool {
	if len(e.calls) != 1 {
		return false
	}
	text := e.calls[0].Text
	return text == "exit" || text == "logout"
}

func becomesRoot(text string) bool {
	l, ok := entry{calls: shellscan.Calls(text)}.login()
	return ok && l.User == "root"
}
