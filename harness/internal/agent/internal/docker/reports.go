//go:build linux

package docker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shim"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// answerRunc records a signal or an exit that the runc wrapper reports. `docker stop` blocks until it returns, so etcd's data
// is read before an operator can change it.
func (w *Watcher) answerRunc(conn net.Conn) {
	var r lifecycle.RuncReport
	if json.NewDecoder(conn).Decode(&r) != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.noteExits()
	for _, p := range w.running {
		p.signalled = p.signalled || (p.container == r.ID && !p.gone)
	}
	w.stale.Store(true)
}

// answerShim records the start of an etcd, and answers with the arguments and the variables that it must use.
func (w *Watcher) answerShim(ctx context.Context, conn net.Conn) {
	var r shim.Report
	pid, err := peerPID(conn)
	if err != nil || json.NewDecoder(conn).Decode(&r) != nil {
		return // etcd then runs unobserved
	}
	if len(r.Args) > 0 && lifecycle.IsServer(r.Args) {
		c := awaitStart(ctx, pid)
		w.Settle(ctx)
		r.Args, r.Env = w.started(ctx, pid, c, r)
	}
	_ = json.NewEncoder(conn).Encode(r) // a shim that was killed meanwhile is seen as an exit
}

// peerPID returns the PID that a shim has on the host. The shim knows only its PID in the container.
func peerPID(conn net.Conn) (int, error) {
	raw, err := conn.(*net.UnixConn).SyscallConn()
	if err != nil {
		return 0, err
	}
	var peer *unix.Ucred
	controlErr := raw.Control(func(fd uintptr) { peer, err = unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED) })
	if err := errors.Join(err, controlErr); err != nil {
		return 0, err
	}
	return int(peer.Pid), nil
}

// awaitStart returns the container of a process once dockerd has stored its start, or the zero value if it has none.
func awaitStart(ctx context.Context, pid int) (c container) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	_ = wait.Until(ctx, wait.Often, "dockerd has stored the start", func(context.Context) (bool, string) {
		var found bool
		c, found = containerOf(pid)
		return !found || (c.State.Running && !c.State.Restarting), ""
	})
	return c
}

func (w *Watcher) started(ctx context.Context, pid int, c container, r shim.Report) (args, env []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	root := fmt.Sprintf("/proc/%d/root", pid)
	command := etcdconfig.Process{Args: r.Args, Env: r.Env, Dir: r.Dir, ReadFile: func(name string) ([]byte, error) { return os.ReadFile(root + name) }}
	p := &process{pid: pid, container: c.ID}
	p.settings, _ = etcdconfig.Read(command)
	command.Args, command.Env, p.closePorts = w.config.ForwardIn(root, command)
	w.running = append(w.running, p)

	is := harness.EtcdStart{ByHand: !w.isSupervised(c)}
	atBoot := w.booting && !is.ByHand
	if !is.ByHand {
		is.Unasked = atBoot || c.RestartCount > 0 || w.unit.Restarts > w.restarts
		w.booting = false
		w.restarts = w.unit.Restarts
	}
	if used, err := etcdconfig.Read(command); err == nil { // or else etcd will refuse to start
		p.dataDir = c.onHost(used.Path("data-dir"))
		p.wal.Dir = c.onHost(used.WALDir())
		if atBoot {
			w.data.Remember(p.wal.Dir) // the container may differ from the host's files
		}
		is.Forced = used.Bool("force-new-cluster")
		is.Joins = used.Get("initial-cluster-state") == "existing"
		is = w.data.Origin(root+used.WALDir(), is)
		if is.Data == harness.OtherData && slices.ContainsFunc(w.running, func(other *process) bool { return other != p && other.wal.Dir == p.wal.Dir }) {
			is.Data = harness.OwnData // the data differs only because another etcd is still writing to it
		}
	}
	p.follow(ctx, c, w.log)
	text := fmt.Sprintf("pid %d, outside Docker", pid)
	if c.ID != "" {
		text = fmt.Sprintf("pid %d, in %s", pid, c)
	}
	w.History.Record(func(st *harness.EtcdState) {
		w.describe(st)
		st.Starts++
	}, &harness.HostEvent{Kind: harness.EtcdStarted, Text: text, Start: &is})
	return command.Args, command.Env
}

// onHost translates a container path to a host path. The zero container stands for the host itself.
func (c container) onHost(name string) string {
	if c.ID != "" {
		name, _ = staticpod.Pod{Mounts: c.mounts()}.OnHost(name)
	}
	return lifecycle.Resolve(name)
}
