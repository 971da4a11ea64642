package harness_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// heavy are packages that cost every first build more than they give. Neither the program nor a test may reach them.
var heavy = []struct {
	packages []string // patterns, as those of a border
	why      string
}{
	{
		packages: []string{clientgo + "/kubernetes/...", clientgo + "/informers/...", clientgo + "/listers/...", clientgo + "/applyconfigurations/...", clientgo + "/discovery/..."},
		why:      "it compiles every API group of Kubernetes, over 500,000 lines; use the dynamic client, or harness/pods/api.go",
	},
	{
		packages: []string{clientgo + "/gentype", clientgo + "/testing"},
		why:      "it compiles OpenAPI and server-side apply for its fakes; test against an HTTP server",
	},
	{
		packages: []string{"gonum.org/v1/gonum/mat", "gonum.org/v1/gonum/blas/...", "gonum.org/v1/gonum/lapack/..."},
		why:      "it compiles gonum's linear algebra, 70,000 lines; use reports/statistics",
	},
}

func TestHeavyPackagesAreNotCompiled(t *testing.T) {
	list := exec.CommandContext(t.Context(), "go", "list", "-e", "-test", "-deps", "-f", `{{.ImportPath}}:{{join .Imports ":"}}`, "./...")
	list.Dir = ".."
	list.Env = append(os.Environ(), "CGO_ENABLED=0")
	var problems strings.Builder
	list.Stderr = &problems
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, problems.String())
	}
	for line := range strings.Lines(string(out)) {
		importer, imports, _ := strings.Cut(strings.TrimSpace(line), ":")
		if whyHeavy(importer) != "" {
			continue // its own importer is reported
		}
		for imported := range strings.SplitSeq(imports, ":") {
			if why := whyHeavy(imported); why != "" {
				t.Errorf("%s imports %s: %s\nhint: go mod why %[2]s shows the way there", importer, imported, why)
			}
		}
	}
}

// whyHeavy returns the reason to keep a package out, or "".
func whyHeavy(importPath string) string {
	for _, h := range heavy {
		if matches(h.packages, importPath, nil) {
			return h.why
		}
	}
	return ""
}
