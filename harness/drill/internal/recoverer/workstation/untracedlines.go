package workstation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// computingBuiltins start no program. The library tests those that can fail, and ends a script by a line that is traced.
var computingBuiltins = []string{":", "true", "break", "continue", "shift", "unset", "printf", "read", "return"}

// untracedLines returns the table, for files/trace.bash, of the lines in a starter's unedited library that only compute. They
// are most of its commands, and tracing them would take longer than the recovery. The user's own lines are always traced.
func untracedLines(scripts []runbook.CalledScript, library map[string]bool) string {
	if len(library) == 0 {
		return ""
	}

	var files []*syntax.File
	computing := slices.Clone(computingBuiltins)
	for _, script := range scripts {
		file, err := shellscan.Parse(script.Name, script.Source)
		if err != nil {
			return ""
		}
		files = append(files, file)
		for _, stmt := range file.Stmts {
			// A function's own lines are traced if they do more. A call of die also has the reason for a failure.
			function, ok := stmt.Cmd.(*syntax.FuncDecl)
			if ok && library[location.Format(script.Name, int(stmt.Pos().Line()))] && function.Name.Value != "die" {
				computing = append(computing, function.Name.Value)
			}
		}
	}

	untraced := maps.Clone(library)
	for _, file := range files {
		for node := range syntax.Preorder(file) {
			if stmt, ok := node.(*syntax.Stmt); ok && !onlyComputes(stmt, computing) {
				for line := stmt.Pos().Line(); line <= stmt.End().Line(); line++ {
					delete(untraced, location.Format(file.Name, int(line)))
				}
			}
		}
	}

	var table strings.Builder
	for _, line := range slices.Sorted(maps.Keys(untraced)) {
		fmt.Fprintf(&table, "[%s]=1\n", words.SingleQuote(line))
	}
	return "__firedrill_untraced=(\n" + table.String() + ")\n"
}

// onlyComputes looks at a statement itself, and not at those inside it.
func onlyComputes(stmt *syntax.Stmt, computing []string) bool {
	call, ok := stmt.Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) == 0 {
		return true
	}
	// Any other redirection asks, warns, or opens a file, which can fail.
	usesFile := slices.ContainsFunc(stmt.Redirs, func(r *syntax.Redirect) bool { return r.Op != syntax.WordHdoc })
	return !usesFile && slices.Contains(computing, call.Args[0].Lit())
}
