package harness_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// habit is a rule about the text of the packages it binds.
type habit struct {
	in   []string // patterns as in border
	but  []string
	uses []string // "time.Sleep": the package's name as imported, and the identifier
	why  string
}

var habits = []habit{
	{
		in: []string{"ours/harness/check/...", "ours/recovery/..."}, uses: []string{"time.Now", "time.Since", "time.Until", "time.After", "time.NewTimer", "time.NewTicker", "time.Tick", "time.AfterFunc"},
		why: "a check and a procedure read no clock",
	},
	{
		in: []string{"ours/..."}, uses: []string{"time.Sleep"},
		why: "poll a named condition and report the last observed state",
	},
	{
		in: []string{"ours/..."}, but: []string{"ours/harness/text/lazyregexp"}, uses: []string{"regexp.MustCompile"},
		why: "use lazyregexp.New, because each start of the program would compile the pattern of a package's variable",
	},
	{
		in: []string{"ours/..."}, but: []string{"ours/harness/internal/etcd/client", "ours/harness/internal/host/runtimetest"}, uses: []string{"clientv3.New", "clientv3.NewFromURL", "clientv3.NewFromURLs"},
		why: "one package dials etcd, so that every client has the same back-off",
	},
	{
		in: []string{"ours/..."}, but: []string{"ours/harness/internal/runbook/shellscan", "ours/harness/internal/agent/internal/shell", "ours/harness/internal/agent/internal/crictl", "ours/reports/outline"},
		uses: []string{"syntax.NewParser", "syntax.Parser"},
		why:  "ask shellscan, so that a command has one meaning everywhere",
	},
	{
		in: []string{"ours/..."}, but: []string{"ours/cmd/..."}, uses: []string{"log.Fatal", "log.Fatalf", "log.Fatalln"},
		why: "only a command ends the process: what is built must be torn down",
	},
}

// runBeforeMain are the only packages with an init. Each makes the program's start cheaper.
var runBeforeMain = []string{"ours/harness/internal/wire/bastion/internal/wrapper", "ours/harness/internal/agent/internal/shim", "ours/fixtures/embedded/..."}

const evaluatesAll = "write `if err != nil`, because cmp.Or makes a later call after an error too"

// orArguments returns the arguments of an expression that is a call of cmp.Or.
func orArguments(e ast.Expr) []ast.Expr {
	if call, ok := e.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "cmp.Or" {
		return call.Args
	}
	return nil
}

// isErr reports whether an expression is a variable or a field named err.
func isErr(e ast.Expr) bool { return strings.HasSuffix("."+types.ExprString(e), ".err") }

// hasLaterCall reports whether an argument after the first is a call.
func hasLaterCall(args []ast.Expr) bool {
	return len(args) > 1 && slices.ContainsFunc(args[1:], func(e ast.Expr) bool { _, ok := e.(*ast.CallExpr); return ok })
}

// breaches lists what a file of non-test code does against the habits.
func breaches(importPath string, fset *token.FileSet, file *ast.File) []string {
	var lines []string
	say := func(at token.Pos, format string, args ...any) {
		lines = append(lines, fmt.Sprintf("%s: %s", fset.Position(at), fmt.Sprintf(format, args...)))
	}

	imported := importNames(file)
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil && n.Name.Name == "init" && !matches(runBeforeMain, importPath, nil) {
				say(n.Pos(), "init: lists are explicit, and nothing happens because a package was imported")
			}
		case *ast.AssignStmt:
			if isErr(n.Lhs[0]) && hasLaterCall(orArguments(n.Rhs[0])) {
				say(n.Pos(), evaluatesAll)
			}
		case *ast.CallExpr:
			if args := orArguments(n); slices.ContainsFunc(args, isErr) && hasLaterCall(args) {
				say(n.Pos(), evaluatesAll)
			}
		case *ast.SelectorExpr:
			name, ok := n.X.(*ast.Ident)
			if !ok || imported[name.Name] == "" {
				break
			}
			use := imported[name.Name] + "." + n.Sel.Name
			for _, h := range habits {
				if slices.Contains(h.uses, use) && matches(h.in, importPath, nil) && !matches(h.but, importPath, nil) {
					say(n.Pos(), "%s: %s", use, h.why)
				}
			}
		}
		return true
	})
	return lines
}

// importNames maps the names by which a file calls its imports to the names
// by which the habits do.
func importNames(file *ast.File) map[string]string {
	names := map[string]string{}
	for _, spec := range file.Imports {
		importPath := strings.Trim(spec.Path.Value, `"`)
		name := path.Base(importPath)
		if importPath == clientv3 {
			name = "clientv3"
		}
		called := name
		if spec.Name != nil {
			called = spec.Name.Name
		}
		names[called] = name
	}
	return names
}

func TestHabitsAreKept(t *testing.T) {
	ours, _ := packages(t)
	files := 0
	for _, p := range ours {
		for _, name := range p.GoFiles {
			fset := token.NewFileSet()
			file, err := parser.ParseFile(fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files++
			for _, line := range breaches(p.ImportPath, fset, file) {
				t.Error(line)
			}
		}
	}
	if files == 0 {
		t.Error("no file was read")
	}
}

func TestBreachesAreSeen(t *testing.T) {
	for _, c := range []struct{ in, source, want string }{
		{"harness/drill", "package drill\nimport \"time\"\nfunc f() { time.Sleep(1) }", "time.Sleep"},
		{"harness/drill", "package drill\nimport nap \"time\"\nfunc f() { nap.Sleep(1) }", "time.Sleep"},
		{"harness/drill", "package drill\nimport \"time\"\nvar started = time.Now()", ""},
		{"harness/drill", "package drill\nfunc init() {}", "init"},
		{"harness/drill", "package drill\nfunc f() error { return cmp.Or(l.err, cmd.Start()) }", "if err != nil"},
		{"harness/drill", "package drill\nfunc f() { err := cmp.Or(open(), read()) }", "if err != nil"},
		{"harness/drill", "package drill\nfunc f() { err = cmp.Or(finish(), err); name = cmp.Or(name, user()) }", ""},
		{"harness/drill", "package drill\nimport \"mvdan.cc/sh/v3/syntax\"\nvar parser = syntax.NewParser()", "ask shellscan"},
		{"harness/internal/etcd/observe", "package observe\nimport etcd \"go.etcd.io/etcd/client/v3\"\nvar dial = etcd.New", "dials etcd"},
		{"harness/internal/etcd/client", "package client\nimport \"go.etcd.io/etcd/client/v3\"\nvar dial = clientv3.New", ""},
	} {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "x.go", c.source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(breaches(path.Join(module, c.in), fset, file), "\n")
		if (c.want == "") != (got == "") || !strings.Contains(got, c.want) {
			t.Errorf("%q in %s: got %q, want %q in it", c.source, c.in, got, c.want)
		}
	}
}

func isHidden(name string) bool { return strings.HasPrefix(name, ".") }

// projectEntries returns the names in dir that git tracks. Git cannot tell in a module zip, or in a checkout of another
// user. All names count then, except for hidden ones and those of .gitignore.
func projectEntries(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	out, err := exec.CommandContext(t.Context(), "git", "-C", dir, "ls-files", "-z").Output()
	tracked := map[string]bool{}
	for file := range strings.SplitSeq(string(out), "\x00") {
		name, _, _ := strings.Cut(file, "/")
		tracked[name] = true
	}
	counts := func(name string) bool { return tracked[name] }
	if err != nil || !tracked["go.mod"] { // an unpacked module may lie in an unrelated repository
		t.Logf("git does not list the module's files (error: %v), so untracked files count too", err)
		ignored := regexp.MustCompile(`^(firedrill|bin|firedrill-runs|.*\.test|.*\.out)$`)
		counts = func(name string) bool { return !isHidden(name) && !ignored.MatchString(name) }
	}

	var names []string
	for _, e := range entries {
		if counts(e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names
}

// The top level holds the house and its papers, nothing else. Untracked files do not count.
func TestTopLevel(t *testing.T) {
	house := []string{
		"cmd", "scenarios", "recovery", "harness", "fixtures", "reports",
		"README.md", "LICENSE", "Makefile", "go.mod", "go.sum",
		".ci", ".github", ".gitignore", ".golangci.yml", ".editorconfig",
	}
	for _, name := range projectEntries(t, "..") {
		if !slices.Contains(house, name) {
			t.Errorf("%s lies at the top level, where only %s belong", name, strings.Join(house, ", "))
		}
	}
}
