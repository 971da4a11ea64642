package harness_test

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Each user of `go install` downloads the module's zip, with all of its test data.
func TestModuleOmitsLargeTestData(t *testing.T) {
	const (
		maxFileSize     = 500_000
		maxTestDataSize = 4_000_000
		advice          = "hint: keep large test data in a directory with its own go.mod, such as scenarios/testdata/recordings"
	)
	var testDataSize int64
	for _, name := range filesOfModule(t) {
		info, err := os.Lstat(filepath.Join("..", name))
		if errors.Is(err, fs.ErrNotExist) {
			continue // Git lists a deleted file until its removal is staged
		}
		if err != nil {
			t.Fatal(err)
		}
		if info.Size() > maxFileSize {
			t.Errorf("%s has %d bytes, want at most %d\n%s", name, info.Size(), maxFileSize, advice)
		}
		if strings.Contains(name, "/testdata/") {
			testDataSize += info.Size()
		}
	}
	if testDataSize > maxTestDataSize {
		t.Errorf("the module has %d bytes of test data, want at most %d\n%s", testDataSize, maxTestDataSize, advice)
	}
}

// filesOfModule lists the files of the module's zip: those that Git tracks outside nested modules.
func filesOfModule(t *testing.T) []string {
	t.Helper()
	if _, err := os.Stat("../.git"); err != nil {
		t.Skip("it needs a Git clone")
	}
	out, err := exec.CommandContext(t.Context(), "git", "-C", "..", "ls-files", "-z").CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("git is not installed")
	}
	if err != nil {
		t.Fatalf("git ls-files: %v\n%s", err, out)
	}

	tracked := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
	var nested []string
	for _, name := range tracked {
		if dir, file := path.Split(name); file == "go.mod" && dir != "" {
			nested = append(nested, dir)
		}
	}
	return slices.DeleteFunc(tracked, func(name string) bool {
		return slices.ContainsFunc(nested, func(dir string) bool { return strings.HasPrefix(name, dir) })
	})
}
