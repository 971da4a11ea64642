//go:build linux

package shim

import (
	"fmt"
	"os"
	"path"
	"runtime"
	"slices"
	"syscall"
)

// These paths are duplicated from package realhost, because importing it would delay this package's init.
const (
	// Socket is where the agent takes reports.
	Socket     = "/run/firedrill/watcher.sock"
	ownProgram = "/.firedrill/firedrill"
	etcd       = "/.firedrill/bin/etcd"
)

func init() {
	if len(os.Args) < 3 || os.Args[0] != ownProgram {
		return
	}
	var err error
	switch mode := os.Args[1] + " " + os.Args[2]; {
	case mode == "agent etcd", os.Args[1] == "agent etcd": // a #! line passes both words as one argument, followed by the script's path
		err = becomeEtcd(os.Args[3:])
	case mode == "agent stopped":
		err = new(Report).send()
	default:
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "firedrill agent:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// becomeEtcd reports the start to the agent and executes etcd. It returns only on failure. If the agent does not respond, etcd
// runs anyway, and the agent later reports it as unobserved.
func becomeEtcd(args []string) error {
	r := Report{PID: os.Getpid(), Args: append([]string{etcd}, args...), Env: os.Environ()}
	r.Dir, _ = os.Getwd()
	if !slices.ContainsFunc(args, onlyPrints) {
		_ = r.send()
	}
	if isFiredrill(etcd) { // firedrill acts as etcd only if invoked as "etcd", but the unit may use etcd-v3.5.21
		r.Args[0] = path.Join(path.Dir(r.Args[0]), "etcd")
	}
	return fmt.Errorf("run %s: %w", etcd, syscall.Exec(etcd, r.Args, withArch(r.Env, runtime.GOARCH)))
}

// withArch adds realhost.EtcdArchVariable on arm64, because the files of nodes that run on amd64 do not set it. It adds nothing
// on amd64, where etcd would log a warning about an unknown variable.
func withArch(env []string, arch string) []string {
	if arch != "arm64" {
		return env
	}
	return append(env, "ETCD_UNSUPPORTED_ARCH="+arch)
}

// onlyPrints reports whether a flag requests the version or help. Such a call must not wait for the agent, because the host's
// setup script runs before the agent starts. For all other calls, the agent decides whether they start a server.
func onlyPrints(flag string) bool {
	return slices.Contains([]string{"--version", "-version", "--help", "-help", "-h"}, flag)
}

func isFiredrill(program string) bool {
	info, err := os.Stat(program)
	ours, ourErr := os.Stat(ownProgram)
	return err == nil && ourErr == nil && os.SameFile(info, ours)
}
