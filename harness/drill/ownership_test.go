package drill_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
)

// eachSource parses every source file of the drill's packages.
func eachSource(t *testing.T, visit func(path string, fset *token.FileSet, file *ast.File)) {
	t.Helper()
	fset := token.NewFileSet()
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
		if err == nil {
			visit(path, fset, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// forbid reports every node that find returns for a source file, apart from the exempt packages and files, which
// have spaces between them.
func forbid(t *testing.T, exempt, why string, find func(*ast.File) []ast.Expr) {
	t.Helper()
	eachSource(t, func(path string, fset *token.FileSet, file *ast.File) {
		if names := strings.Fields(exempt); slices.Contains(names, file.Name.Name) || slices.Contains(names, path) {
			return
		}
		for _, found := range find(file) {
			t.Errorf("%s: %s: %s", fset.Position(found.Pos()), types.ExprString(found), why)
		}
	})
}

func TestNoStructEmbedsAnother(t *testing.T) {
	forbid(t, "sitetest", "name the field, so that each call shows its owner", embeddedFields)
}

func TestOnlyRecordStoresEvidence(t *testing.T) {
	// older.go completes evidence that was read from a file. It replaces lists, and changes none.
	// interim.go and goals.go do the same with a copy that is judged for `gameday --check`, and never stored.
	const exempt = "record internal/stored/older.go interim.go internal/recoverer/team/goals.go"
	forbid(t, exempt, "return the value, and store it by a method of record.Recorder", evidenceWrites)

	recorder := reflect.TypeFor[*record.Recorder]()
	for m := range recorder.Methods() {
		if strings.Contains(m.Type.String(), "*harness.Evidence") {
			t.Errorf("Recorder.%s lets its caller change the evidence", m.Name)
		}
	}
	for f := range recorder.Elem().Fields() {
		if f.IsExported() && strings.Contains(f.Type.String(), "harness.Evidence") {
			t.Errorf("Recorder.%s lets everybody change the evidence", f.Name)
		}
	}
}

func TestOneFileChoosesTheChecks(t *testing.T) {
	forbid(t, "checks.go", "choose checks in checksOfPlan or checksAfter", checkWrites)
}

// listOfChecks matches a scenario's premises, promises or hazards, and an element of them.
var listOfChecks = regexp.MustCompile(`(?i)\.(premises|promises|hazards)(\[.*\])?$`)

// checkWrites returns the lists of checks that a file assigns, changes in place, or takes the address of.
func checkWrites(file *ast.File) (found []ast.Expr) {
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			found = append(found, n.Lhs...)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				found = append(found, n.X)
			}
		case *ast.CallExpr:
			if changesArgument.MatchString(types.ExprString(n.Fun)) {
				found = append(found, n.Args[0])
			}
		}
	}
	return slices.DeleteFunc(found, func(e ast.Expr) bool { return !listOfChecks.MatchString(types.ExprString(e)) })
}

func embeddedFields(file *ast.File) (found []ast.Expr) {
	for n := range ast.Preorder(file) {
		if s, ok := n.(*ast.StructType); ok {
			for _, f := range s.Fields.List {
				if len(f.Names) == 0 {
					found = append(found, f.Type)
				}
			}
		}
	}
	return found
}

// changesArgument matches the functions that change their first argument in place.
var changesArgument = regexp.MustCompile(`^(delete|clear|copy|slices\.(Sort|SortFunc|SortStableFunc|Reverse|Delete|DeleteFunc|Compact|Insert))$`)

// evidenceWrites returns the parts of the evidence that a file changes. The compiler lets such a write through, because a
// copy of the evidence shares its lists and records with the recorder.
func evidenceWrites(file *ast.File) (found []ast.Expr) {
	for _, decl := range file.Decls {
		var aliases []string // variables that hold the evidence, or a part of it
		write := func(to ast.Expr) {
			if isEvidence(to, aliases) {
				found = append(found, to)
			}
		}
		for n := range ast.Preorder(decl) {
			switch n := n.(type) {
			case *ast.FuncType:
				for _, p := range n.Params.List {
					if len(p.Names) > 0 && strings.HasSuffix(types.ExprString(p.Type), "harness.Evidence") {
						aliases = append(aliases, p.Names[0].Name)
					}
				}
			case *ast.AssignStmt:
				for i, to := range n.Lhs {
					from := n.Rhs[min(i, len(n.Rhs)-1)]
					_, copied := from.(*ast.StarExpr)
					if name, ok := to.(*ast.Ident); !ok {
						write(to)
					} else if !copied && isEvidence(from, aliases) {
						aliases = append(aliases, name.Name)
					}
				}
			case *ast.IncDecStmt:
				write(n.X)
			case *ast.CallExpr:
				if changesArgument.MatchString(types.ExprString(n.Fun)) {
					write(n.Args[0])
				}
			}
		}
	}
	return found
}

// isEvidence reports whether an expression is the evidence, or a part of it.
func isEvidence(e ast.Expr, aliases []string) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return slices.Contains(aliases, e.Name)
	case *ast.CallExpr:
		return len(e.Args) == 0 && strings.HasSuffix(types.ExprString(e.Fun), ".Evidence")
	case *ast.SelectorExpr:
		return isEvidence(e.X, aliases)
	case *ast.IndexExpr:
		return isEvidence(e.X, aliases)
	case *ast.StarExpr:
		return isEvidence(e.X, aliases)
	case *ast.UnaryExpr:
		return isEvidence(e.X, aliases)
	}
	return false
}

func TestForbiddenCodeIsFound(t *testing.T) {
	for source, want := range map[string]int{
		"type drill struct{ *site.Site }":                                          1,
		"type drill struct{ site *site.Site }":                                     0,
		"func f() { r.Evidence().After[0].Error = why }":                           1,
		"func f() { ev := r.Evidence(); ev.Witnesses++ }":                          1,
		"func f() { left := r.Evidence().Procedure.Left; left[0].Ended = now }":    1,
		"func f() { slices.Reverse(r.Evidence().Starts) }":                         1,
		"func f(ev *harness.Evidence) { delete(ev.Marks, m) }":                     1,
		"func f() { login := *r.Evidence().Login; login.After = nil }":             0,
		"func f() { left := slices.Clone(r.Evidence().Faults); left[0].At = now }": 0,
		"func f() { s.Grown, s.Promises = false, nil }":                            1,
		"func f() { d.scenario.Hazards[0] = c }":                                   1,
		"func f() { _ = slices.DeleteFunc(p.checks.premises, old) }":               1,
		"func f() { all := slices.Concat(s.Premises, s.Promises) }":                0,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p\n"+source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(embeddedFields(file)) + len(evidenceWrites(file)) + len(checkWrites(file)); got != want {
			t.Errorf("%s: %d found, want %d", source, got, want)
		}
	}
}
