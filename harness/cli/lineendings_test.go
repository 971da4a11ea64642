package cli

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// cloneWithCRLF commits the working directory, and returns a clone of it as Git for Windows makes one.
func (p *planApp) cloneWithCRLF() string {
	p.t.Helper()
	clone := p.t.TempDir()
	p.git("add", ".")
	p.git("commit", "-qm", "Add a plan")
	p.git("clone", "-q", "-c", "core.autocrlf=true", ".", clone)
	return clone
}

// expectUnconverted fails for each file under the paths that differs in a clone.
func (p *planApp) expectUnconverted(clone string, paths ...string) {
	p.t.Helper()
	for _, path := range paths {
		err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && fileText(p.t, file) != fileText(p.t, filepath.Join(clone, file)) {
				p.t.Errorf("got other line endings in the clone's %s, want the same file", file)
			}
			return err
		})
		if err != nil {
			p.t.Error(err)
		}
	}
}

func TestAPlanWorksInACheckoutWithCRLF(t *testing.T) {
	p := newPlanApp(t)
	p.git("init", "-q")
	writeInput(t, ".gitattributes", "*.sh text eol=crlf\n")
	p.call("cluster new nodes", exitHeld)
	p.call("init ops --cluster nodes", exitHeld)
	writeInput(t, "ops/runbooks/our-own", "#!/bin/sh\n")
	writeInput(t, "nodes/m1/etc/motd", "as on\r\nthe node\n")

	clone := p.cloneWithCRLF()
	if out, err := exec.CommandContext(t.Context(), filepath.Join(clone, "ops/runbooks/restore.sh"), "--help").CombinedOutput(); err != nil {
		t.Errorf("restore.sh --help: got %v, want the usage:\n%s", err, out)
	}
	p.expectUnconverted(clone, "cluster", "ops/runbooks", "nodes")
	p.same("the team's attributes", fileText(t, ".gitattributes"), "*.sh text eol=crlf\n")
}

func TestInitKeepsTheAttributesOfATeamsRunbooks(t *testing.T) {
	const ours = "* text eol=crlf"
	p := newPlanApp(t)
	p.git("init", "-q")
	writeInput(t, "ops/runbooks/.gitattributes", ours)
	writeInput(t, "ops/runbooks/windows.bat", "echo\r\n")
	p.call("init ops --cluster systemd", exitHeld)
	attributes := fileText(t, "ops/runbooks/.gitattributes")
	expectTexts(t, attributes, ours)

	p.expectUnconverted(p.cloneWithCRLF(), "ops/runbooks/windows.bat", "ops/runbooks/restore.sh", "ops/runbooks/facts.bash", "ops/runbooks/lib")
	p.call("runbook update --plan ops/firedrill.yaml", exitHeld)
	p.same("the attributes after an update", fileText(t, "ops/runbooks/.gitattributes"), attributes)
}

func TestInitLeavesAClusterOutsideTheRepositoryAlone(t *testing.T) {
	p := newPlanApp(t)
	nodes := filepath.Join(t.TempDir(), "nodes")
	p.call("cluster new "+nodes, exitHeld)
	p.call("init ops --cluster "+nodes, exitHeld)
	if _, err := os.Stat(filepath.Join(nodes, ".gitattributes")); err == nil {
		t.Errorf("got a .gitattributes in %s, want none", nodes)
	}
}

func TestAnUpdatedPlanWorksInACheckoutWithCRLF(t *testing.T) {
	p := newReleasedBackupApp(t)
	p.git("init", "-q")
	p.call("runbook update", exitHeld)
	p.expectUnconverted(p.cloneWithCRLF(), "runbooks", "cluster")
}
