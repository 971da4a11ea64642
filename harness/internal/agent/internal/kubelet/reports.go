//go:build linux

package kubelet

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// answer handles the reports from one invocation of the runc wrapper (package runc).
func (w *Watcher) answer(ctx context.Context, conn net.Conn) {
	in := json.NewDecoder(conn)
	out := json.NewEncoder(conn)
	var r lifecycle.RuncReport
	if in.Decode(&r) != nil {
		return
	}
	if len(r.Args) == 0 {
		w.noteSignal(r.ID)
		return
	}
	if !w.awaitRelease(ctx) {
		return
	}
	c, began := w.prepare(&r)
	if out.Encode(r) != nil || in.Decode(&r) != nil { // runc has failed
		c.closePorts()
		return
	}
	c.pid = r.PID
	if !w.recordStart(c, began) {
		c.closePorts()
		_ = syscall.Kill(c.pid, syscall.SIGKILL) // the process has not executed etcd yet
		return
	}
	go c.followLog(ctx, w.log)
	_ = out.Encode(r) // on failure containerd removes the container, which is recorded as an exit
}

func (w *Watcher) noteSignal(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.running {
		c.signalled = c.signalled || (c.id == id && c.runs())
	}
}

// maxHold is less than the kubelet's runtimeRequestTimeout of 2 minutes.
const maxHold = 110 * time.Second

// awaitRelease blocks the creation of etcd's container while the Pod is held. Refusing it instead would double the kubelet's
// back-off each time. awaitRelease returns false if it times out, or if the Pod or the units change in the meantime.
func (w *Watcher) awaitRelease(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, maxHold)
	defer cancel()
	var first, now string
	err := wait.Until(ctx, manifestPoll, "etcd may start", func(context.Context) (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.look()
		now = fmt.Sprint(w.podIdentity(), w.invocations)
		first = cmp.Or(first, now)
		return w.hold == nil || now != first, ""
	})
	return err == nil && now == first
}

// prepare describes an etcd that is about to start, and sets the arguments and the variables that it must use.
func (w *Watcher) prepare(r *lifecycle.RuncReport) (*container, harness.EtcdStart) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.declared = declaredBy(manifestFiles(w.config.ManifestDir)) // the files that the manifest names may have changed
	pod := staticpod.Pod{Argv: r.Args, Env: r.Env, Dir: r.Dir, Mounts: r.Mounts}
	given, _ := pod.Config(readFile) // nil if invalid, which etcd will report
	c := &container{id: r.ID, pod: w.podIdentity(), settings: lifecycle.Settings(given), lastWords: make(chan string, 1)}
	c.dataDir, c.wal.Dir = dirsOf(pod)
	// Keep Forward from rewriting a configuration file, because the copy would not be visible in the container.
	noFile := func(string) ([]byte, error) { return nil, os.ErrNotExist }
	r.Args, r.Env, c.closePorts = w.config.Forward(etcdconfig.Process{Args: r.Args, Env: r.Env, Dir: r.Dir, ReadFile: noFile})
	began := origin(&w.data, pod, given)
	began.Unasked = !w.asked
	return c, began
}

// recordStart records etcd's start. It returns false instead if a hold began while runc was creating the container.
func (w *Watcher) recordStart(c *container, began harness.EtcdStart) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.hold != nil {
		return false
	}
	w.running = append(w.running, c)
	w.asked = false
	w.History.Record(func(st *harness.EtcdState) {
		w.describe(st)
		st.Starts++
	}, &harness.HostEvent{Kind: harness.EtcdStarted, Text: fmt.Sprintf("pid %d", c.pid), Start: &began})
	return true
}

// recordExit records the exit of a container. The caller holds mu.
func (w *Watcher) recordExit(c *container) {
	c.closePorts()
	w.data.Exited(c.wal)
	end := c.exit()
	w.asked = w.asked || end.Asked
	w.running = slices.DeleteFunc(w.running, func(other *container) bool { return other == c })
	w.History.Record(func(st *harness.EtcdState) {
		w.describe(st)
		st.LastExit = &end
		st.Exits++
	}, &harness.HostEvent{Kind: harness.EtcdExited, Exit: &end, Text: end.String()})
}
