//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
)

// TestMain makes the test binary a shell in a chroot if it is called as: chroot-sh ROOT SCRIPT.
func TestMain(m *testing.M) {
	if os.Args[0] != "chroot-sh" {
		goleak.VerifyTestMain(m)
		return
	}
	if err := errors.Join(syscall.Chroot(os.Args[1]), os.Chdir("/")); err != nil {
		panic(err)
	}
	syscall.Umask(0o022)
	sh := &Shell{Parent: anyThread{}, EtcdPID: func() int { return 0 }, SyncDisk: func() error { return nil }}
	sh.Unsupported = func(command string) { fmt.Fprintln(os.Stderr, reportedAsUnsupported, command) }
	os.Exit(sh.Run(context.Background(), os.Args[2], harness.Streams{In: strings.NewReader(""), Out: os.Stdout, Err: os.Stderr}))
}

type anyThread struct{}

func (anyThread) Start(start func() error) error { return start() }

// runIn runs a script in a chroot, so that it cannot touch this machine's files.
func runIn(t *testing.T, root, script string) harness.Output {
	t.Helper()
	needs.Chroot(t)
	program, err := os.Executable()
	if err = errors.Join(err, os.MkdirAll(filepath.Join(root, "tmp"), 0o755)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var stdout, stderr strings.Builder
	cmd := exec.CommandContext(ctx, program, root, script)
	cmd.Args[0], cmd.Env, cmd.Stdout, cmd.Stderr = "chroot-sh", []string{}, &stdout, &stderr
	cmd.SysProcAttr = needs.ChrootRights()
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return harness.Output{Stdout: stdout.String(), Stderr: stderr.String(), ExitCode: cmd.ProcessState.ExitCode()}
}

// reportedAsUnsupported is what the shell of runIn prints for a call of Shell.Unsupported.
const reportedAsUnsupported = "reported as unsupported:"
