//go:build linux

package container

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

func TestTryEtcdAcceptsEtcd34OnArm64(t *testing.T) {
	dir := t.TempDir()
	for name, script := range map[string]string{
		"uname":   "echo aarch64",
		"etcd":    `[ "$ETCD_UNSUPPORTED_ARCH" = arm64 ] && printf 'unsupported architecture\netcd Version: 3.4.37\n'`,
		"etcdctl": "true",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	shell := exec.CommandContext(t.Context(), "sh", "-c", strings.ReplaceAll(tryEtcdScript, realhost.EtcdDir, dir))
	shell.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH")}
	if output, err := shell.CombinedOutput(); err != nil {
		t.Errorf("try-etcd.sh ended with %v, want success: %s", err, output)
	}
}
