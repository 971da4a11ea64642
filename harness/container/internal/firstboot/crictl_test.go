//go:build linux

package firstboot

import (
	"os/exec"
	"strings"
	"testing"
)

func TestTheHelpOfAPullNeedsNoImage(t *testing.T) {
	for _, flag := range []string{"--help", "-h"} {
		got, err := exec.CommandContext(t.Context(), "bash", "-c", "program=(echo)\n"+crictlScript, "crictl", "pull", flag).CombinedOutput()
		if want := "pull " + flag + "\n"; string(got) != want {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}
}

func TestTheFlagsOfAPullReachTheProgram(t *testing.T) {
	const program = "refuse() { echo \"$@\"; return 1; } >&2; program=(refuse); images=(etcd)\n"
	for args, want := range map[string]string{
		"pull --unknown etcd": "pull --unknown etcd\n",
		"pull other etcd":     "pull other etcd\n",
		"-r a.sock pull etcd": "-r a.sock pods --quiet\n",
	} {
		script := program + strings.ReplaceAll(crictlScript, "exec ", "")
		got, _ := exec.CommandContext(t.Context(), "bash", append([]string{"-c", script, "crictl"}, strings.Fields(args)...)...).CombinedOutput()
		if string(got) != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}
