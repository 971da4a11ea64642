package cli

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// keptDrill has the arguments with which docker runs a program as root on the workstation of a kept drill.
type keptDrill []string

// keepDrill runs a drill whose arguments have --keep, and removes its machines after the test.
func keepDrill(t testing.TB, args []string) keptDrill {
	t.Helper()
	tmp, err := os.MkdirTemp("", "") // t.TempDir is too long for sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(tmp) })
	t.Setenv("TMPDIR", tmp)
	output, err := exec.Command("firedrill", args...).CombinedOutput()
	kept := regexp.MustCompile(`docker exec -it (firedrill-\w+)-workstation (.*) bash`).FindStringSubmatch(string(output))
	if kept == nil {
		t.Fatalf("the drill ended with %v, want a kept workstation:\n%s", err, output)
	}
	t.Cleanup(func() {
		const remove = `docker rm -fv $(docker ps -aq --filter "name=$0-") && docker network rm "$0"`
		if output, err := exec.Command("sh", "-c", remove, kept[1]).CombinedOutput(); err != nil {
			t.Errorf("remove the kept drill: %v: %s", err, output)
		}
	})
	return append(keptDrill{"exec", "-i", kept[1] + "-workstation"}, strings.Fields(kept[2])...)
}

// asOperator returns a command that runs as the user ops, in the copy of the runbook's directory.
func (k keptDrill) asOperator(command string) *exec.Cmd {
	return exec.Command("docker", slices.Concat(k, []string{"runuser", "-u", "ops", "--", "bash", "-c", "cd /opt/runbook && " + command})...)
}
