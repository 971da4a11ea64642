//go:build linux

package kubelet

import (
	"fmt"
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// isOfOtherPod reports whether pid is an unrelated etcd: it runs in a container, and does not use the member's data directory.
// The caller holds mu.
func (w *Watcher) isOfOtherPod(pid int) bool {
	proc := fmt.Sprintf("/proc/%d", pid)
	if sameFile(proc+"/root", "/") {
		return false
	}
	env, _ := os.ReadFile(proc + "/environ")
	dir, _ := os.Readlink(proc + "/cwd")
	settings, err := etcdconfig.Read(etcdconfig.Process{
		Args: child.Stat{PID: pid}.Args(), Env: strings.Split(string(env), "\x00"), Dir: dir,
		ReadFile: func(name string) ([]byte, error) { return os.ReadFile(proc + "/root" + name) },
	})
	if err != nil {
		return true // invalid settings: the process is about to exit
	}
	latest, _ := w.History.Latest()
	members := latest.State.DataDir
	if pod := w.declared.pod; pod != nil {
		members, _ = dirsOf(*pod)
	}
	return !sameFile(proc+"/root"+settings.Path("data-dir"), members)
}

func sameFile(a, b string) bool {
	first, err := os.Stat(a)
	second, otherErr := os.Stat(b)
	return err == nil && otherErr == nil && os.SameFile(first, second)
}
