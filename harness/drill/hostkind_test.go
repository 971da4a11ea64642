package drill_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// knowsKind matches the files of the planner, and of the code for one kind of host.
var knowsKind = regexp.MustCompile(`^(options|checks|cluster|realhosts|review)\.go$|^internal/(provider|preview|lack/scope|recoverer/workstation)/|/team/realhosts\.go$`)

// tellsKind matches the names from which the kind of host can be told.
var tellsKind = regexp.MustCompile(`(?i)layout|realhost|\b(is)?real\b|workstation|plain\.|^atDesk$|\(atDesk\)|opts\.Cluster|plan\.runbook`)

func TestFewLinesAskForTheKindOfHost(t *testing.T) {
	const maxLines = 5
	var asking []string
	eachSource(t, func(path string, fset *token.FileSet, file *ast.File) {
		if knowsKind.MatchString(filepath.ToSlash(path)) {
			return
		}
		for _, found := range kindQuestions(file) {
			asking = append(asking, fmt.Sprintf("%s: %s", fset.Position(found.Pos()), types.ExprString(found)))
		}
	})
	t.Log("\n" + strings.Join(asking, "\n"))
	if len(asking) > maxLines {
		t.Errorf("%d lines ask for the kind of host, want at most %d: add a fact to site.Member, or a method to site.Provider", len(asking), maxLines)
	}
}

// kindQuestions returns the conditions, comparisons and type assertions that depend on the kind of host, except those in
// methods of the plan.
func kindQuestions(file *ast.File) (found []ast.Expr) {
	ask := func(all ...ast.Expr) {
		for _, e := range all {
			inLast := len(found) > 0 && e.Pos() < found[len(found)-1].End()
			isForAll := strings.HasPrefix(types.ExprString(e), "layout.CheckQuota(") // every kind of host has a quota
			if !inLast && !isForAll && tellsKind.MatchString(types.ExprString(e)) {
				found = append(found, e)
			}
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Recv == nil || types.ExprString(n.Recv.List[0].Type) != "*plan"
		case *ast.IfStmt:
			if first, ok := n.Init.(*ast.AssignStmt); ok {
				ask(first.Rhs...)
			}
			ask(n.Cond)
		case *ast.CaseClause:
			ask(n.List...)
		case *ast.TypeAssertExpr:
			ask(n)
		case *ast.BinaryExpr:
			if n.Op == token.EQL || n.Op == token.NEQ {
				ask(n)
			}
		}
		return true
	})
	return found
}

func TestQuestionsForTheKindOfHostAreFound(t *testing.T) {
	for source, want := range map[string]int{
		"func f() { if d.plan.layout != nil && manual {} }":           1,
		"func f() { isOwn := d.opts.Cluster == `` }":                  1,
		"func f() { _, ok := h.(realhost.Host) }":                     1,
		"func f() { switch p.(type) { case *plain.Provider: } }":      1,
		"func f() { if _, err := p.Workstation(ctx); err == nil {} }": 1,
		"func f() { hooks(d.plan.layout) }":                           0,
		"func (p *plan) f() { if p.layout == nil {} }":                0,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p\n"+source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(kindQuestions(file)); got != want {
			t.Errorf("%s: %d found, want %d", source, got, want)
		}
	}
}
