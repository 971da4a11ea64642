package harness_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"strings"
	"testing"
)

// parseDocFile parses the doc.go of a directory.
func parseDocFile(t *testing.T, dir string) *ast.File {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, "doc.go"), nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// userPackages returns the import paths that this package's comment lists for users.
func userPackages(t *testing.T) map[string]bool {
	t.Helper()
	_, section, _ := strings.Cut(parseDocFile(t, ".").Doc.Text(), "# Packages for your own programs")

	listed := map[string]bool{}
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "\t") {
			listed[path.Join(module, strings.Fields(line)[0])] = true
		}
	}
	return listed
}

func TestEachImportablePackageNamesItsAudience(t *testing.T) {
	const (
		maxUserPackages = 16
		notice          = "This package is for firedrill's own use."
	)
	listed := userPackages(t)
	if len(listed) > maxUserPackages {
		t.Errorf("harness/doc.go lists %d packages for users, want at most %d", len(listed), maxUserPackages)
	}

	ours, _ := packages(t)
	for _, p := range ours {
		if len(p.GoFiles) == 0 || strings.Contains(p.ImportPath, "/internal/") {
			continue
		}
		file := parseDocFile(t, p.Dir)
		if file.Name.Name == "main" {
			continue
		}

		firstParagraph, _, _ := strings.Cut(file.Doc.Text(), "\n\n")
		hasNotice := strings.Contains(firstParagraph, notice)
		if listed[p.ImportPath] && hasNotice {
			t.Errorf("harness/doc.go lists %s for users, but its comment says %q", p.ImportPath, notice)
		}
		if !listed[p.ImportPath] && !hasNotice {
			t.Errorf("%s is not listed in harness/doc.go, so the first paragraph of its comment must say %q", p.ImportPath, notice)
		}
		delete(listed, p.ImportPath)
	}

	for importPath := range listed {
		t.Errorf("harness/doc.go lists %s, which is not an importable package", importPath)
	}
}
