package cli

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// ignoreInGit makes the working directory a repository that ignores a pattern.
func (p *planApp) ignoreInGit(pattern string) {
	p.t.Helper()
	p.t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	p.git("init", "-q")
	writeInput(p.t, ".gitignore", pattern+"\n")
}

func (p *planApp) expectNoText(text string) {
	p.t.Helper()
	if printed := p.stdout.String() + p.stderr.String(); strings.Contains(printed, text) {
		p.t.Errorf("got this output, want none with %q:\n%s", text, printed)
	}
}

// expectCompleteClone fails if Git ignores a file in a directory.
func (p *planApp) expectCompleteClone(dir string) {
	p.t.Helper()
	dropped, err := exec.CommandContext(p.t.Context(), "git", "ls-files", "--others", "--ignored", "--exclude-standard", dir).Output()
	if err != nil || len(dropped) > 0 {
		p.t.Errorf("got %d ignored files and the error %v, want none", strings.Count(string(dropped), "\n"), err)
	}
}

func TestGitKeepsTheLibrary(t *testing.T) {
	p := newPlanApp(t)
	p.ignoreInGit("lib/\n**/lib/*\nhost\n*.pyc")
	writeInput(t, "ours/runbooks/.gitignore", "*.retry")
	for _, dir := range []string{"new", "ours"} {
		p.call("init "+dir+" --cluster systemd", exitHeld)
		p.expectCompleteClone(dir)
		p.expectNoText("Git ignores")
	}
	expectTexts(t, fileText(t, "ours/runbooks/.gitignore"), "*.retry")
}

func TestGitKeepsTheLibraryOfAnUpdatedPlan(t *testing.T) {
	p := newReleasedBackupApp(t)
	p.ignoreInGit("lib/")
	p.call("runbook update", exitHeld)
	p.expectCompleteClone("runbooks")
}

func TestCommandsNameTheFilesThatGitIgnores(t *testing.T) {
	needs.Declare(t, needs.CPU)
	p := newPlanApp(t)
	p.ignoreInGit("default/\n*.sh\n*.json\n.DS_Store")
	p.call("cluster new ours/nodes", exitHeld, "Git ignores", "ours/nodes/m1/etc/default/etcd")

	writeInput(t, "ours/nodes/.DS_Store", "")
	all := []string{"Git ignores", "ours/nodes/m3/etc/default/etcd", "ours/runbooks/restore.sh", "ours/firedrill.schema.json", "git add --force"}
	p.call("init ours --cluster ours/nodes", exitHeld, all...)
	p.expectNoText(".DS_Store")
	p.call("runbook update --plan ours/firedrill.yaml", exitHeld, all...)
	p.call("runbook new data-lost one.sh --cluster systemd", exitHeld, "Git ignores", "--force -- one.sh")
	p.call("runbook new etcd-snapshot-restore two.sh", exitHeld, "Git ignores", "--force -- two.sh")

	p.git("add", "--force", "ours")
	p.call("runbook update --plan ours/firedrill.yaml", exitHeld)
	p.expectNoText("Git ignores")

	t.Setenv("PATH", t.TempDir())
	p.call("cluster new more", exitHeld, "git is missing", "git status --ignored")
}
