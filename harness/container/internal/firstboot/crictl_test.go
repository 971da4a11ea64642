//go:build linux

package firstboot

import (
	"os/exec"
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
