//go:build linux

package team

import (
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	. "github.com/onsi/gomega"
)

// fakeRecorder stands for `firedrill record typed LINE`.
const fakeRecorder = `firedrill() { printf '%s\n' "$3" >>~/recorded; echo begin; read -r; }` + "\n"

func TestAShellKeepsCommandsButNoUnknownWords(t *testing.T) {
	g := NewWithT(t)
	home := t.TempDir()
	g.Expect(os.WriteFile(filepath.Join(home, "rc"), []byte(fakeRecorder+bashrc), 0o600)).To(Succeed())
	unknown := []string{"Straypw-444", "  Stray horse battery", "true;Straypw", "$Straypw", "Straypw4==", "'Straypw'", "Straypw*", "true|Straypw", "(Straypw)"}
	unknown = append(unknown, "$Stray horse", "Stray=1 $horse", "Stray true")
	commands := []string{
		"true", "E=echo", `"$E" a`, `\ls|cat`, "(cd /; true)", "f() { true; }", "f", "for i in 1; do true; done",
		"/bin/true", "~/rc", "$(echo true) a", "[ -e rc ]", "true | gerp", "dataDir=/a; echo $dataDir", "$SUDO ls rc", "history",
	}

	shell := osexec.CommandContext(t.Context(), "bash", "--noediting", "--rcfile", "rc", "-i")
	shell.Dir = home
	shell.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH"), "FIREDRILL_BY=ann"}
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // an interactive shell would take over the test's terminal
	const comment = "#Straypw\n"                           // it runs nothing, so it is no step
	typedCommands := strings.Join(commands, "\n") + "\n"
	shell.Stdin = strings.NewReader(comment + strings.Join(unknown, "\n") + "\n" + typedCommands)
	printed, err := shell.CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), "%s", printed)
	g.Expect(string(printed)).To(And(ContainSubstring("gerp: command not found"), ContainSubstring("E=echo"), Not(ContainSubstring("Stray"))))

	recorded, err := os.ReadFile(filepath.Join(home, "recorded"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(recorded)).To(Equal(strings.Repeat("(unknown command)\n", len(unknown)) + typedCommands))
	g.Expect(filepath.Join(home, ".bash_history")).NotTo(BeAnExistingFile())
}
