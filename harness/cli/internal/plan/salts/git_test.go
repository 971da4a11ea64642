package salts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
)

func TestAFileInASubmoduleIsCommittedIfThePlansCommitHasIt(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	const prepare = `
		commit() { git -C "$1" add -A; git -C "$1" -c user.name=test -c user.email=test@example.com commit -qm change; }
		mkdir -p sub/inner unused
		for dir in sub/inner unused sub .; do git init -q $dir; echo 1 >$dir/file; commit $dir; done
		rm -rf unused/.git unused/file
	`
	for change, want := range map[string]bool{
		"true":                                   true,
		"echo 2 >sub/inner/file":                 false,
		"echo 2 >sub/file; commit sub":           false, // the plan's commit has the earlier one
		"echo 2 >sub/file; commit sub; commit .": true,
		"echo 2 >sub/other; commit sub":          true,
		"echo PASSWORD=made-up-7 >sub/file; commit sub; commit .": false,
		"rm -rf sub/inner/.git":                                   false,
	} {
		dir := t.TempDir()
		script := exec.CommandContext(t.Context(), "sh", "-ec", prepare+change)
		script.Dir = dir
		script.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
		if output, err := script.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", change, err, output)
		}

		files := []string{filepath.Join(dir, "sub/file"), filepath.Join(dir, "sub/inner/file")}
		if err := salts.CheckCommitted(t.Context(), filepath.Join(dir, "file"), files); (err == nil) != want {
			t.Errorf("after %q: got the error %v, want committed: %t", change, err, want)
		}
	}
}
