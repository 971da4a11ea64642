package outline_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"
)

// The released image must have each program that a generated runbook calls. `make test-image` runs one there.
func TestRunbooksCallOnlyProgramsOfTheImage(t *testing.T) {
	recipe, err := os.ReadFile("../../.ci/release.mk")
	if err != nil {
		t.Fatal(err)
	}
	tools := regexp.MustCompile(`(?m)^TOOLS +=(.*\\\n)*.*`).Find(recipe)
	files, err := filepath.Glob("testdata/*.sh")
	if err != nil || len(files) == 0 {
		t.Fatalf("no runbooks: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		script, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(bytes.NewReader(text), file)
		if err != nil {
			t.Fatal(err)
		}
		known := append(strings.Fields(string(tools)), "firedrill", "etcdctl", "etcdutl")
		var called []string
		for node := range syntax.Preorder(script) {
			switch node := node.(type) {
			case *syntax.FuncDecl:
				known = append(known, node.Name.Value)
			case *syntax.CallExpr:
				if len(node.Args) > 0 && node.Args[0].Lit() != "" {
					called = append(called, node.Args[0].Lit())
				}
			}
		}
		for _, name := range called {
			if !slices.Contains(known, name) && !interp.IsBuiltin(name) {
				t.Errorf("%s calls %s, which TOOLS of .ci/release.mk lacks", file, name)
			}
		}
	}
}
