//go:build linux

package systemd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"path/filepath"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/supervised"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
)

// Socket is where the Watcher hears from shims and hooks.
const Socket = realhost.RunDir + "/watcher.sock"

// report is the line that a shim or a hook sends, and the answer. A hook's is empty.
type report struct {
	PID       int
	Args, Env []string
	Dir       string
}

// Shim becomes etcd with these arguments. If no Watcher answers, etcd runs all the same, and the agent finds it unobserved.
func Shim(args []string) error {
	const program = realhost.EtcdDir + "/etcd"
	r := report{PID: os.Getpid(), Args: append([]string{program}, args...), Env: os.Environ()}
	r.Dir, _ = os.Getwd()
	if supervised.IsServer(r.Args) {
		_ = r.send()
	}
	if isFiredrill(program) { // it is etcd only under that name, and the unit may say etcd-v3.5.21
		r.Args[0] = path.Join(path.Dir(r.Args[0]), "etcd")
	}
	return fmt.Errorf("run %s: %w", program, syscall.Exec(program, r.Args, r.Env))
}

func isFiredrill(program string) bool {
	info, err := os.Stat(program)
	ours, ourErr := os.Stat(realhost.Program)
	return err == nil && ourErr == nil && os.SameFile(info, ours)
}

// Hook returns when the Watcher has looked at the unit.
func Hook() error { return new(report).send() }

// hookFile is the drop-in of a unit. It comes last by its name, because an earlier one may empty ExecStopPost.
const hookFile = "/run/systemd/system/%s.d/zz-firedrill.conf"

// InstallHook has the unit call Hook after each exit. It is called before systemd starts. "-" ignores a failure, and "+"
// lifts the unit's restrictions: see "Command lines" in systemd.service(5).
func InstallHook(unit string) error {
	name := fmt.Sprintf(hookFile, unit)
	if err := os.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, []byte("[Service]\nExecStopPost=-+"+realhost.Program+" agent stopped\n"), 0o644)
}

// agentLimit is how long a shim waits for an agent that is about to listen.
const agentLimit = 10 * time.Second

// send replaces the report by its answer. It waits for the agent only if the hook is there, so not on a kubelet's host.
func (r *report) send() error {
	ctx, cancel := context.WithTimeout(context.Background(), agentLimit)
	defer cancel()
	var conn net.Conn
	err := wait.UntilOr(ctx, wait.Often, "the agent listens", func(context.Context) (_ bool, _ string, err error) {
		conn, err = net.Dial("unix", Socket)
		if hooks, _ := filepath.Glob(fmt.Sprintf(hookFile, "*")); errors.Is(err, syscall.ENOENT) && hooks != nil {
			return false, err.Error(), nil
		}
		return err == nil, "", err
	})
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return err
	}
	return json.NewDecoder(conn).Decode(r)
}

// unobservedPoll is how often the host's processes are searched for an etcd that the supervisor does not know.
const unobservedPoll = 500 * time.Millisecond

// FindUnobserved reports each etcd that is unknown in two searches in a row. One may fall just after its start, or at its exit.
func FindUnobserved(ctx context.Context, history *supervised.History, known func(pid int) bool) {
	sightings := map[int]int{}
	wait.Repeat(ctx, unobservedPoll, func(context.Context) {
		for _, p := range child.Processes() {
			args := p.Args()
			if known(p.PID) || !supervised.IsServer(args) {
				delete(sightings, p.PID)
				continue
			}
			if sightings[p.PID]++; sightings[p.PID] == 2 {
				text := fmt.Sprintf("%s (pid %d) runs, and firedrill did not see it start", args[0], p.PID)
				history.Record(nil, &harness.HostEvent{Kind: harness.EtcdUnobserved, Text: text})
			}
		}
	})
}
