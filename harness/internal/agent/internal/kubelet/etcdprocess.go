//go:build linux

package kubelet

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// etcdProcess is one run of etcd.
type etcdProcess struct {
	*child.Process
	pod   staticpod.Pod
	began time.Time

	container *Instance
	wal       lifecycle.WAL
}

type exit struct {
	of     *etcdProcess
	status syscall.WaitStatus
	err    error
	words  string // the reason for the exit, from etcd's log
}

func (k *Kubelet) start() {
	k.declared = declaredBy(k.applied) // the files that the manifest names may have changed
	if pod := k.declared.pod; pod != nil && pod.Identity == k.wanted.Identity {
		k.wanted = pod
	}
	k.publish(nil)
	settings, _ := k.wanted.Config(readFile) // nil if invalid, which etcd will report
	began := origin(&k.data, *k.wanted, settings)
	logged := k.logSize()
	began.Unasked = k.unasked
	p, err := k.startEtcd(*k.wanted, settings)
	if err != nil {
		k.failures++
		k.delayStart("etcd cannot be started: "+err.Error(), max(2, k.failures))
		return
	}
	k.running = p
	k.stopping = false
	p.container = k.sandboxOf(p.pod).run(p.pod.Container)
	p.container.PID = p.PID
	p.container.LogFrom = logged
	data, wal := dirsOf(p.pod)
	p.wal.Dir = wal
	k.History.Record(func(st *harness.EtcdState) {
		st.PID = p.PID
		st.Paused = false
		st.Starts++
		st.DataDir = data
		st.WALDir = wal
		st.Settings = lifecycle.Settings(settings)
	}, &harness.HostEvent{Kind: harness.EtcdStarted, Text: fmt.Sprintf("pid %d", p.PID), Start: &began})
}

func (k *Kubelet) logSize() int64 { return stampOf(k.config.LogPath).size }

// origin describes the data and the flags that an etcd is about to be started with.
func origin(own *lifecycle.Data, wanted staticpod.Pod, settings *etcdconfig.Config) (is harness.EtcdStart) {
	if settings == nil {
		return is
	}
	is.Forced = settings.Bool("force-new-cluster")
	is.Joins = settings.Get("initial-cluster-state") == "existing"
	if dir, mount := wanted.OnHost(settings.WALDir()); mount != nil {
		return own.Origin(dir, is)
	}
	is.Data = harness.NoData // the container's own directory is emptied first
	return is
}

func (k *Kubelet) startEtcd(wanted staticpod.Pod, settings *etcdconfig.Config) (*etcdProcess, error) {
	program := wanted.Argv[0]
	if k.config.Node != nil {
		program = k.config.Node.Program
	}
	program, err := child.LookPath(program)
	if err != nil {
		return nil, err
	}
	if flaw := hostPathFlaw(wanted); flaw != "" {
		return nil, errors.New("its Pod " + flaw)
	}
	if err := os.RemoveAll(staticpod.ContainerRoot); err != nil {
		return nil, err
	}
	args, env, err := command(wanted, settings)
	if err != nil {
		return nil, err
	}
	// If the file cannot be opened, the harness still receives the log.
	_ = k.log.Open()
	out, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	args, env, closePorts := k.config.Forward(etcdconfig.Process{Args: args, Env: env, Dir: wanted.Dir, ReadFile: readFile})
	cmd := &exec.Cmd{Path: program, Args: args, Dir: wanted.Dir, Env: append(child.Env(), env...), Stdout: theirs, Stderr: theirs}
	p, err := child.Start(k.config.Parent, cmd)
	_ = theirs.Close()
	if err != nil {
		closePorts()
		return nil, errors.Join(err, out.Close())
	}
	run := &etcdProcess{Process: p, pod: wanted, began: time.Now(), container: &Instance{}}
	go func() {
		end := k.follow(run, out)
		closePorts()
		k.exits <- end
	}()
	return run, nil
}

// command returns etcd's arguments and environment, with container paths translated to host paths. If etcd uses a configuration
// file, command writes a translated copy.
func command(p staticpod.Pod, settings *etcdconfig.Config) (args, env []string, err error) {
	args = p.Argv
	env = p.Env
	if settings != nil && settings.File != "" {
		const inside = "/etcd-config.json"
		var file []byte
		paths := slices.DeleteFunc(settings.Flags(), func(flag string) bool { return !strings.Contains(flag, "=/") })
		args, env, file = settings.Change(inside, p.Translated(paths)...)
		err = errors.Join(os.MkdirAll(staticpod.ContainerRoot, 0o755), os.WriteFile(staticpod.ContainerRoot+inside, file, 0o600))
	}
	return slices.Concat(args[:1], p.Translated(args[1:])), p.Translated(env), err
}

// follow reads etcd's output until etcd has exited.
func (k *Kubelet) follow(run *etcdProcess, out *os.File) exit {
	logged := make(chan struct{})
	var words string
	go func() {
		defer close(logged)
		words = k.log.Consume(out)
	}()
	status, err := run.Wait()
	select {
	case <-logged:
	case <-time.After(child.OutputLinger): // something that left the process group holds the stream open
	}
	_ = out.Close()
	<-logged
	return exit{of: run, status: status, err: err, words: words}
}

func (k *Kubelet) onExit(end exit) {
	k.grace.Stop()
	reason := &harness.EtcdExit{Code: end.status.ExitStatus(), Asked: k.stopping}
	switch {
	case end.status.Signaled():
		reason.Signal = end.status.Signal().String()
	case !reason.Asked:
		reason.Words = end.words
	}
	text := reason.String()
	if end.err != nil {
		text = end.err.Error()
	}
	k.running = nil
	c := end.of.container
	c.Running = false
	c.PID = 0
	c.ExitCode = reason.Code
	c.LogTo = k.logSize()
	if end.status.Signaled() {
		c.ExitCode = 128 + int(end.status.Signal())
	}
	k.data.Exited(end.of.wal)
	k.History.Record(func(st *harness.EtcdState) {
		st.PID = 0
		st.Paused = false
		st.LastExit = reason
		st.Exits++
	}, &harness.HostEvent{Kind: harness.EtcdExited, Exit: reason, Text: text})

	switch {
	case k.wanted == nil:
	case reason.Asked:
		k.failures = 0
		k.unasked = false
	default:
		k.unasked = true
		if time.Since(end.of.began) >= k.config.BackOff.Reset {
			k.failures = 0
		}
		k.failures++
		if k.failures > 1 && !k.off() {
			k.delayStart(text, k.failures)
			return
		}
	}
	k.stopping = false
	k.reconcile()
}
