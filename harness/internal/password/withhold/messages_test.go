package withhold_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

// judgingPackages read the stored evidence to decide a verdict or a cause. They are relative to the repository's root.
var judgingPackages = []string{"harness", "harness/check", "harness/internal/verdict/stored", "reports/internal/diagnosis"}

// phrase tells a message from a name or a path.
var phrase = regexp.MustCompile(`(?i)[a-z]{2} [a-z]`)

// If this test fails, add the missing words to words.txt in package withhold.
func TestMessagesThatJudgingMatchesAreKept(t *testing.T) {
	f := withhold.New()
	for _, dir := range judgingPackages {
		patterns := patternsIn(t, filepath.Join("../../../..", dir))
		if len(patterns) == 0 {
			t.Errorf("got no patterns in %s, want some", dir)
		}

		for _, pattern := range patterns {
			parsed, err := syntax.Parse(pattern, syntax.Perl)
			if err != nil {
				t.Fatal(err)
			}
			matcher := regexp.MustCompile(pattern)
			for _, message := range examplesOf(parsed) {
				for _, text := range []string{message, "hunter2: " + message + " hunter2"} {
					got := f.Text(text)
					if phrase.MatchString(message) && matcher.MatchString(text) && !matcher.MatchString(got) {
						t.Errorf("got %q for %q, want a text that %s still recognizes", got, text, dir)
					}
				}
			}
		}
	}
}

// patternsIn returns a package's regular expressions, and one for each constant that it searches for with the package strings.
func patternsIn(t *testing.T, dir string) (patterns []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}

	constants := map[string]ast.Expr{}
	var calls []*ast.CallExpr
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.ValueSpec:
				for i, value := range node.Values {
					constants[node.Names[i].Name] = value
				}
			case *ast.CallExpr:
				calls = append(calls, node)
			}
		}
	}

	for _, call := range calls {
		switch types.ExprString(call.Fun) {
		case "lazyregexp.New":
			patterns = append(patterns, textOf(call.Args[0], constants))
		case "strings.Contains", "strings.HasPrefix", "strings.HasSuffix", "strings.Cut", "strings.CutPrefix", "strings.TrimPrefix":
			patterns = append(patterns, regexp.QuoteMeta(textOf(call.Args[1], constants)))
		}
	}
	return patterns
}

// textOf returns the constant parts of a string expression.
func textOf(expr ast.Expr, constants map[string]ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(expr.Value) // "" for a number
		return text
	case *ast.Ident:
		return textOf(constants[expr.Name], constants)
	case *ast.BinaryExpr:
		return textOf(expr.X, constants) + textOf(expr.Y, constants)
	}
	return ""
}

// examplesOf returns a text for each alternative of a regular expression. A known word or a digit stands for a class.
func examplesOf(re *syntax.Regexp) (examples []string) {
	switch re.Op {
	case syntax.OpLiteral:
		return []string{string(re.Rune)}
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		if regexp.MustCompile(re.String()).MatchString("e") {
			return []string{"etcd"}
		}
		return []string{"1"}
	case syntax.OpQuest:
		return append(examplesOf(re.Sub[0]), "")
	case syntax.OpAlternate, syntax.OpCapture, syntax.OpPlus:
		for _, sub := range re.Sub {
			examples = append(examples, examplesOf(sub)...)
		}
		return examples
	case syntax.OpConcat:
		examples = []string{""}
		for _, sub := range re.Sub {
			var longer []string
			for _, end := range examplesOf(sub) {
				for _, begin := range examples {
					longer = append(longer, begin+end)
				}
			}
			examples = longer
		}
		return examples
	}
	return []string{""}
}
