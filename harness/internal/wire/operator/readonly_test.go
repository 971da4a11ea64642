//go:build linux

package operator

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
)

// etcdMachine runs a program on a machine that has etcd's directories. They are stand-ins in a mount namespace of this
// process, so the real ones are not touched.
func etcdMachine(args []string) error {
	for _, dir := range []string{"/var/lib", "/etc"} {
		if err := unix.Mount("stand-in", dir, "tmpfs", 0, ""); err != nil {
			return err
		}
	}
	err := errors.Join(
		os.MkdirAll("/var/lib/etcd/wal", 0o700), unix.Mount("disk", "/var/lib/etcd/wal", "tmpfs", 0, ""), os.WriteFile("/var/lib/etcd/wal/0", []byte("log\n"), 0o600),
		os.Mkdir("/etc/elsewhere", 0o700), os.Symlink("elsewhere", "/etc/kubernetes"),
	)
	if err != nil {
		return err
	}
	d, err := OpenDesk(args[0], "d1")
	if err != nil {
		return err
	}
	_, err = d.Run(context.Background(), Program{Path: args[1], Unseen: args[2], Env: os.Environ(), Streams: harness.Streams{Out: os.Stdout}})
	// The machine's own etcd can still write.
	return errors.Join(err, os.WriteFile("/var/lib/etcd/db", nil, 0o600), d.Close(false))
}

func TestEtcdDirectoriesAreReadOnly(t *testing.T) {
	_, unseen, _ := setApart(t)
	environ, _ := env(t)
	cmd := exec.CommandContext(within(t), os.Args[0], "play", "etcd-machine", newBase(t), script(t, `cat /var/lib/etcd/wal/0
for dir in /var/lib/etcd /var/lib/etcd/wal /etc/kubernetes /var/lib; do touch $dir/new && echo "wrote to $dir"; done
mv /var/lib/etcd /var/lib/old && echo moved`), unseen)
	cmd.Env = environ
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS} // Go makes all mounts private
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != "log\nwrote to /var/lib\n" {
		t.Errorf("%v, it printed:\n%s", err, out)
	}
}
