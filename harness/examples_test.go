package harness_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// documentedExamples returns the Go files that the README and the manual's page on the library link to, by their paths from the
// module's root.
func documentedExamples(t *testing.T) (files []string) {
	t.Helper()
	link := regexp.MustCompile(`\]\(([^)]+_test\.go)\)`)
	for _, page := range []string{"README.md", "cmd/firedrill/manual/14-go-tests.md"} {
		for _, match := range link.FindAllStringSubmatch(moduleFile(t, page), -1) {
			files = append(files, path.Join(path.Dir(page), match[1]))
		}
	}
	if len(files) == 0 {
		t.Fatal("got no link to a Go example in the documentation, want some")
	}
	return files
}

func moduleFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// In this module, an example could use an internal package, or a name that only tests have.
func TestDocumentedExamplesCompileInAnotherModule(t *testing.T) {
	t.Parallel()
	const user = "example.com/drills"
	dir := t.TempDir()
	// The user's module is added to a copy of our go.mod. So the build needs no network, and our packages are already compiled.
	files := map[string]string{
		"go.mod":    "module " + user + "\ngo 1.27\n",
		"build.mod": moduleFile(t, "go.mod") + fmt.Sprintf("require %s v0.0.0\nreplace %[1]s => %q\n", user, dir),
		"build.sum": moduleFile(t, "go.sum"),
	}
	for _, name := range documentedExamples(t) { // without _test, so that they are compiled and not linked
		files[path.Join(strings.TrimSuffix(name, "_test.go"), "example.go")] = moduleFile(t, name)
	}
	args := []string{"build", "-modfile", filepath.Join(dir, "build.mod")}
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		if path.Ext(name) == ".go" {
			args = append(args, path.Join(user, path.Dir(name)))
		}
	}

	build := exec.CommandContext(t.Context(), "go", args...)
	build.Dir = ".."
	build.Env = append(os.Environ(), "GOPROXY=off", "GOWORK=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Errorf("go %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}
