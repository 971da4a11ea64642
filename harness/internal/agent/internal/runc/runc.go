//go:build linux

package runc

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// Socket is where the agent takes each lifecycle.RuncReport as a line of JSON.
const Socket = realhost.RunDir + "/runc.sock"

const program = "/usr/sbin/runc"

// Main runs runc with the arguments that containerd gives it, and returns the exit status.
func Main(args []string) int {
	err := run(args)
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		return failed.ExitCode()
	}
	if err == nil {
		return 0
	}
	fmt.Fprintln(os.Stderr, "firedrill:", err)
	// containerd takes the reason from runc's log.
	line, _ := json.Marshal(map[string]string{"level": "error", "msg": err.Error()})
	_ = os.WriteFile(valueOf("--log", args), line, 0o600)
	return 1
}

func run(args []string) error {
	if at := slices.Index(args, "create"); at >= 0 && slices.Contains(args, "--bundle") {
		// Docker's seccomp profile denies pivot_root and keyctl.
		return create(slices.Insert(args, at+1, "--no-pivot", "--no-new-keyring"))
	}
	switch id := valueOf("kill", args); {
	case id != "" && id != "--all": // --all is containerd's cleanup after an exit, which the agent may be waiting for
		report(id)
	case slices.Contains(args, "delete") && path.Base(valueOf("--root", args)) == dockerNamespace:
		report(args[len(args)-1])
	case slices.Contains(args, "exec"):
		logExec(valueOf("--process", args))
	}
	return syscall.Exec(program, append([]string{"runc"}, args...), os.Environ())
}

// dockerNamespace is the namespace of containerd that has Docker's containers.
const dockerNamespace = "moby"

// report tells the agent that a container gets a signal, or has exited.
func report(id string) {
	if agent, err := net.Dial("unix", Socket); err == nil {
		_ = exchange(agent, &lifecycle.RuncReport{ID: id}) // runc must run even if the report fails
	}
}

// valueOf returns the argument after a word, or "".
func valueOf(word string, args []string) string {
	if at := slices.Index(args, word); at >= 0 && at+1 < len(args) {
		return args[at+1]
	}
	return ""
}

func create(args []string) error {
	b, err := readBundle(valueOf("--bundle", args))
	if err != nil {
		return err
	}
	if err := b.awaitJobStart(); err != nil {
		return err
	}
	b.fitToNode()
	logToolCalls(b.Process)
	if err := b.addHostNames(); err != nil {
		return err
	}
	switch {
	case !b.isOfStaticPod():
	case lifecycle.IsServer(b.Process.Args):
		return createEtcd(b, args)
	case path.Base(b.Process.Args[0]) == "kube-apiserver":
		if err := b.observeAPIServer(); err != nil {
			return err
		}
	}
	return b.create(args)
}

func createEtcd(b *bundle, args []string) error {
	agent, err := net.Dial("unix", Socket)
	if err != nil {
		return err
	}
	defer agent.Close()
	r := &lifecycle.RuncReport{ID: args[len(args)-1], Args: b.Process.Args, Env: b.Process.Env, Dir: b.Process.Cwd, Mounts: b.hostPaths()}
	if exchange(agent, r) != nil {
		return errors.New("the drill has stopped this etcd: it starts when its manifest is touched, or the kubelet is restarted")
	}
	b.Process.Args = r.Args
	b.Process.Env = r.Env
	if err := b.create(args); err != nil {
		return err
	}
	pid, err := os.ReadFile(valueOf("--pid-file", args))
	if err != nil {
		return err
	}
	if r.PID, err = strconv.Atoi(string(pid)); err != nil {
		return err
	}
	return exchange(agent, r)
}

// exchange sends r to the agent, and overwrites r with the response.
func exchange(agent net.Conn, r *lifecycle.RuncReport) error {
	if err := json.NewEncoder(agent).Encode(r); err != nil {
		return err
	}
	return json.NewDecoder(agent).Decode(r)
}
