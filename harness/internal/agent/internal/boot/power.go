//go:build linux

package boot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// outerDir is accessible only to the container's root user. The host has a separate /run.
const outerDir = "/run/outer"

// powerSocket takes a line with a request, and answers with the PID of the host's first process, or 0 if the host is off.
const powerSocket = outerDir + "/power.sock"

// The requests at powerSocket.
const (
	requestOn    = "on"
	requestOff   = "off"
	requestErase = "erase" // power off and delete the disk
	requestState = "state"
)

// Supervise boots a host in a user namespace, and switches its power on request. It returns if a boot fails, or if the
// host's first process ends by itself.
func Supervise(b realhost.Boot) error {
	if err := prepareContainer(); err != nil {
		return err
	}
	listener, err := net.Listen("unix", powerSocket)
	if err != nil {
		return err
	}
	go serveDirect()
	p := &powerSwitch{boot: b, failed: make(chan error, 1)}
	if _, err := p.set(requestOn); err != nil {
		return err
	}
	go realhost.Serve(listener, p.answer)
	return <-p.failed
}

type powerSwitch struct {
	boot   realhost.Boot
	failed chan error

	mu   sync.Mutex
	host *host // nil: it is off
	disk hostDisk
}

func (p *powerSwitch) answer(conn net.Conn) {
	var request string
	if _, err := fmt.Fscanln(conn, &request); err != nil {
		return
	}
	pid, err := p.set(request)
	if err != nil {
		p.failed <- err
		return
	}
	fmt.Fprintln(conn, pid)
}

func (p *powerSwitch) set(request string) (pid int, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case request == requestOn && p.host == nil:
		err = p.powerOn()
	case request == requestOff:
		err = p.powerOff()
	case request == requestErase:
		if err = p.powerOff(); err == nil {
			err = p.disk.erase()
		}
	}
	if p.host != nil {
		pid = p.host.first.Process.Pid
	}
	return pid, err
}

func (p *powerSwitch) powerOff() error {
	h := p.host
	if h == nil {
		return nil
	}
	p.host = nil
	return h.kill()
}

func (p *powerSwitch) powerOn() error {
	isNew, err := p.disk.mount()
	if err != nil {
		return err
	}
	var setup *realhost.Setup
	if isNew {
		if setup, err = readSetup(); err != nil {
			return err
		}
	}
	if err := applyNewAddress(&p.boot); err != nil {
		return err
	}
	h, err := startHost(p.boot, orders{Setup: setup})
	if err != nil {
		return err
	}
	p.host = h
	go func() {
		err := h.wait()
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.host == h {
			p.failed <- err
		}
	}()
	return nil
}

// switchTimeout is how long the container's first process may take until it listens.
const switchTimeout = 2 * time.Minute

func ask(request string) (pid int, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), switchTimeout)
	defer cancel()
	var conn net.Conn
	err = wait.Until(ctx, 5*time.Millisecond, "the host's power controller is listening", func(context.Context) (bool, string) {
		var refusal error
		conn, refusal = net.Dial("unix", powerSocket)
		return refusal == nil, fmt.Sprint(refusal)
	})
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	fmt.Fprintln(conn, request)
	if _, err := fmt.Fscanln(conn, &pid); err != nil {
		return 0, fmt.Errorf("send %q to the host's power controller: %w", request, err)
	}
	return pid, nil
}

// PowerOn boots the container's host unless it runs, and returns the path by which the container sees the host's root.
func PowerOn() (root string, err error) {
	pid, err := ask(requestOn)
	return fmt.Sprintf("/proc/%d/root", pid), err
}

// PowerOff kills all processes of the container's host, and prints realhost.PoweredOff when they have ended.
func PowerOff() error { return switchOff(requestOff, os.Stdout) }

// Erase is like PowerOff, and also removes the host's disk. The next PowerOn boots a new host.
func Erase() error { return switchOff(requestErase, os.Stdout) }

func switchOff(request string, out io.Writer) error {
	if _, err := ask(request); err != nil {
		return err
	}
	_, err := fmt.Fprintln(out, realhost.PoweredOff)
	return err
}

// Enter replaces this process with a command that runs as root in the host's namespaces. It uses nsenter, because a
// multithreaded Go program cannot join a user namespace. This is safe, because the host cannot modify the container's nsenter.
func Enter(argv []string) error {
	pid, err := ask(requestState)
	if err != nil {
		return err
	}
	if pid == 0 {
		return errors.New("the host is off")
	}
	if err := filterCalls(denyKernel()); err != nil {
		return err
	}
	nsenter := []string{"/usr/bin/nsenter", "--target", strconv.Itoa(pid), "--all", "--root", "--wd", "--"}
	return unix.Exec(nsenter[0], append(nsenter, argv...), os.Environ())
}
