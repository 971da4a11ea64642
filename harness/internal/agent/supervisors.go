//go:build linux

package agent

import (
	"errors"
	"net"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/docker"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/kubelet"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/runc"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/shim"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/systemd"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// superviseReal sets up the supervisor that matches how a system container runs etcd.
func (a *Agent) superviseReal(of realhost.Boot) error {
	switch of.Supervisor {
	case layout.Systemd:
		return a.watchUnit(of)
	case layout.Kubelet:
		return a.watchPods(of)
	case layout.Docker:
		return a.watchContainers(of)
	}
	a.supervisor = noEtcd{}
	a.history = lifecycle.NewHistory()
	return balanceAPIServers(a.power, of)
}

// setSupervisor installs s, and starts scanning for etcd processes that s does not know.
func (a *Agent) setSupervisor(s supervisor, history *lifecycle.History, knows func(pid int) bool) {
	a.supervisor = s
	a.history = history
	go systemd.FindUnobserved(a.power, history, knows)
}

func (a *Agent) watchUnit(of realhost.Boot) error {
	if of.Unit == "" { // the host has no etcd
		a.supervisor = noEtcd{}
		a.history = lifecycle.NewHistory()
		return nil
	}
	shims, err := listenForAll(shim.Socket)
	if err != nil {
		return err
	}
	w := systemd.New(systemd.Config{Unit: of.Unit, Program: of.Program, Shims: shims, Ready: a.faultable.ready, Forward: a.faultable.forward})
	a.setSupervisor(w, w.History, w.Knows)
	return nil
}

func (a *Agent) watchPods(of realhost.Boot) error {
	if of.Nodes == nil {
		k := newRealKubelet(a.kubeletConfig(), of)
		a.setSupervisor(k, k.History, func(pid int) bool { return pid == a.shell.EtcdPID() })
		return nil
	}
	reports, err := listen(runc.Socket)
	if err != nil {
		return err
	}
	w := kubelet.NewWatcher(onNode(a.kubeletConfig(), of), reports)
	a.setSupervisor(w, w.History, w.Knows)
	return nil
}

func (a *Agent) watchContainers(of realhost.Boot) error {
	shims, shimErr := listenForAll(shim.Socket)
	reports, runcErr := listen(runc.Socket)
	if err := errors.Join(shimErr, runcErr, os.Symlink(shim.Socket, runc.ShimSocket)); err != nil {
		return err
	}
	w := docker.New(docker.Config{
		Container: of.Container, Unit: of.Unit, Shims: shims, Runc: reports, Ready: a.faultable.ready, ForwardIn: a.faultable.forwardIn,
	})
	if of.Container.Unpublished != 0 {
		clients, err := net.Listen("tcp4", ":"+layout.ForwardedPort)
		if err != nil {
			return err
		}
		go realhost.Serve(clients, w.ForwardClient)
	}
	a.setSupervisor(w, w.History, w.Knows)
	return nil
}

var _, _ refresher = (*systemd.Watcher)(nil), (*docker.Watcher)(nil)
