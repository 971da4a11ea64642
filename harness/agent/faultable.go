//go:build linux

package agent

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/agent/network"
)

// A runtime sets one of these in the environment of an agent whose host has faultable parts.
const (
	// FaultableContainer: the host has a network of its own, and the device of FUSE if it needs that.
	FaultableContainer = child.FaultableVariable + "=container"
	// FaultableChroot: descriptor 3 is a socket, which answers a line with both ends of a connection by a line with the
	// address of its sender, or "?". Descriptor 4 is the device of FUSE.
	FaultableChroot = child.FaultableVariable + "=chroot"
)

// faultable is the relay and the file system of a host. Both are set up when the first conditions arrive, and etcd does not
// start before.
type faultable struct {
	ready   chan struct{}
	setUp   sync.Once
	problem error // of setting up

	parent *Parent
	fuse   func() (*os.File, error)
	relay  network.Relay
	parts  harness.Faultable
	disk   atomic.Pointer[disk.Disk]
}

func newFaultable(parent *Parent) *faultable {
	f := &faultable{parent: parent, ready: make(chan struct{})}
	switch child.FaultableVariable + "=" + os.Getenv(child.FaultableVariable) {
	case FaultableContainer:
		f.fuse = disk.OpenDevice
		f.relay.Sender = func(c net.Conn) (string, error) { return c.RemoteAddr().(*net.TCPAddr).IP.String(), nil }
	case FaultableChroot:
		syscall.CloseOnExec(3)
		f.fuse = func() (*os.File, error) { syscall.CloseOnExec(4); return os.NewFile(4, disk.Device), nil }
		f.relay.Sender = askForSender(os.NewFile(3, "senders"))
	default:
		f.setUp.Do(func() { close(f.ready) })
		f.problem = errors.New("the hosts of this runtime have no network and no disk that can fail")
	}
	return f
}

func askForSender(runtime io.ReadWriter) func(net.Conn) (string, error) {
	var mu sync.Mutex
	return func(c net.Conn) (address string, err error) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintln(runtime, c.RemoteAddr(), c.LocalAddr())
		if _, err := fmt.Fscanln(runtime, &address); err != nil || address == "?" {
			return "", cmp.Or(err, net.ErrClosed)
		}
		return address, nil
	}
}

// apply puts conditions in force.
func (f *faultable) apply(c conditions) error {
	first := false
	f.setUp.Do(func() {
		first, f.parts = true, c.Parts
		if c.Parts.Disk {
			f.problem = f.mount()
		}
	})
	if f.problem != nil {
		return f.problem
	}
	if first {
		defer close(f.ready)
	}
	f.relay.Set(c.Address, c.Links)
	if d := f.disk.Load(); d != nil {
		return d.Set(c.Disk)
	}
	return nil
}

// ownProgram is where runtimes put the agent. A chroot has no /proc/self/exe.
const ownProgram = "/.firedrill/firedrill"

func (f *faultable) mount() error {
	device, err := f.fuse()
	if err != nil {
		return err
	}
	server := exec.Command(ownProgram, "agent", "disk", harness.DiskMount)
	d, err := disk.Mount(harness.DiskMount, device, server, f.parent.Start)
	if err != nil {
		return err
	}
	f.disk.Store(d)
	go func() {
		// The agent ends with its file system, so that the drill does not blame etcd for what follows.
		fmt.Fprintln(os.Stderr, "firedrill agent: the file system has ended:", server.Wait())
		os.Exit(1)
	}()
	return nil
}

// sync flushes the page cache of the disk, if the host has one that can fail.
func (f *faultable) sync() error {
	if d := f.disk.Load(); d != nil {
		return d.Sync()
	}
	return nil
}

// innerPorts is added to the ports of an etcd that is behind the relay.
const innerPorts = 20000

// forward puts the relay on the ports that a command line or an environment of etcd names, and moves etcd behind it by
// changing the words. The ports are open until the result is called.
func (f *faultable) forward(words ...[]string) (closePorts func()) {
	var ports []io.Closer
	for _, list := range words {
		for i := 0; i < len(list) && f.parts.Network; i++ {
			name, urls, joined := strings.Cut(list[i], "=")
			if !slices.Contains([]string{"listen-peer-urls", "listen-client-urls", "ETCD_LISTEN_PEER_URLS", "ETCD_LISTEN_CLIENT_URLS"}, strings.TrimLeft(name, "-")) {
				continue
			}
			if joined {
				list[i] = name + "=" + f.forwardURLs(urls, &ports)
			} else if i++; i < len(list) {
				list[i] = f.forwardURLs(list[i], &ports)
			}
		}
	}
	return func() {
		for _, p := range ports {
			_ = p.Close()
		}
	}
}

// forwardURLs leaves a URL as it is if the relay cannot listen there, so that etcd says what is wrong with it.
func (f *faultable) forwardURLs(list string, ports *[]io.Closer) string {
	urls := strings.Split(list, ",")
	for i, text := range urls {
		u, err := url.Parse(text)
		if err != nil {
			continue
		}
		number, _ := strconv.Atoi(u.Port())
		inner := net.JoinHostPort(u.Hostname(), strconv.Itoa(number+innerPorts))
		if port, err := f.relay.Forward(u.Host, inner); err == nil {
			urls[i], *ports = u.Scheme+"://"+inner, append(*ports, port)
		}
	}
	return strings.Join(urls, ",")
}
