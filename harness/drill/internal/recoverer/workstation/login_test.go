//go:build linux

package workstation

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAShellGetsTheStateOfALogin(t *testing.T) {
	for name, c := range map[string]struct{ shell, profile, command, want string }{
		"any value":                 {"sh", `export A="it's \$(id) &"$'\n'b`, "printenv A", "it's $(id) &\nb\n"},
		"only exports for a script": {"sh", "A=1; umask 027", `echo "${A-unset} $(umask)"`, "unset 0027\n"},
		"typed commands":            {"bash", "A=(1 2); f() { echo \"$@\"; }; alias e='f x'", "e ${A[1]}", "x 2\n"},
		"an interactive shell":      {"sh", "case $- in *i*) export A=1; esac", "echo $A", "1\n"},
		"options and input":         {"bash", "echo hello; read; set -euC; export TMOUT=1", `false; read; echo "[$REPLY$TMOUT]"`, "[yes]\n"},
		"a profile that exits":      {"sh", "exit", "echo next", "more than 20 s\nnext\n"},
	} {
		home := t.TempDir()
		if err := os.WriteFile(filepath.Join(home, ".profile"), []byte(c.profile), 0o600); err != nil {
			t.Fatal(err)
		}
		script := "shopt -s expand_aliases 2>/dev/null; eval \"$(bash files/login $0)\"\n" + c.command
		cmd := exec.CommandContext(t.Context(), c.shell, "-c", script, c.shell)
		cmd.Env = []string{"HOME=" + home, "PATH=/usr/bin:/bin"}
		cmd.Stdin = strings.NewReader("yes\n")
		if got, err := cmd.CombinedOutput(); err != nil || !strings.HasSuffix(string(got), c.want) {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}
}
