//go:build linux

package firstboot

import (
	"os/exec"
	"strings"
	"testing"
)

func TestASkippedBuildOrPullStillRefusesBadArguments(t *testing.T) {
	const program = `original() { [[ $* != *--unknown* ]] || { echo "unknown flag" >&2; return 125; }; }` + "\n"
	script := program + strings.NewReplacer("/usr/libexec/docker/docker", "original", "/usr/libexec/docker/cli-plugins/docker-compose", "original").Replace(string(dockerCommand))
	for command, want := range map[string]string{
		"docker compose build --unknown":       "unknown flag",
		"docker pull --unknown etcd":           "unknown flag",
		"docker compose build":                 "built before the drill",
		"docker compose build --build-arg V=2": "cannot rebuild an image from changed files",
		"docker-compose build --build-arg=V=2": "cannot rebuild an image from changed files",
	} {
		args := append([]string{"-c", script}, strings.Fields(command)...)
		got, err := exec.CommandContext(t.Context(), "bash", args...).CombinedOutput()
		if !strings.Contains(string(got), want) {
			t.Errorf("%s: got %q and %v, want %q", command, got, err, want)
		}
	}
}
