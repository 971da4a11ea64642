//go:build linux

package agent

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/disk"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/linkfault"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/network"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// A runtime puts one of these in the agent's environment if the host must support network or disk faults.
const (
	// FaultableContainer means that the host has its own network namespace and, if needed, the FUSE device.
	FaultableContainer = child.FaultableVariable + "=container"
	// FaultableChroot means that the agent inherits two descriptors. Descriptor 3 is a socket for identifying who opened a
	// connection: the agent writes a line with both endpoints, and the runtime replies with the sender's address, or "?".
	// Descriptor 4 is the FUSE device.
	FaultableChroot = child.FaultableVariable + "=chroot"
)

// faultable injects network and disk faults on a host. It is set up when the harness first sends conditions, and etcd does not
// start until then.
type faultable struct {
	ready   chan struct{}
	setUp   sync.Once
	problem error // why the setup failed

	parent *Parent
	fuse   func() (*os.File, error)
	mount  func() (*disk.Disk, error)
	dir    string // where the disk is mounted
	disk   atomic.Pointer[disk.Disk]

	newShapers func() ([]*linkfault.Shaper, error) // nil if the host does not support traffic shaping
	shapers    []*linkfault.Shaper
	relay      network.Relay
	relayed    bool // network faults use the proxy, because there are no shapers
}

func newFaultable(parent *Parent) *faultable {
	f := &faultable{parent: parent, dir: harness.DiskMount, ready: make(chan struct{})}
	f.mount = f.mountOwn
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
		f.problem = errors.New("this runtime does not support network or disk faults")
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

// apply activates the faults in c, replacing the previous ones.
func (f *faultable) apply(c conditions) error {
	first := false
	f.setUp.Do(func() {
		first = true
		if c.Parts.Network {
			f.setUpNetwork()
		}
		if c.Parts.Disk {
			var d *disk.Disk
			d, f.problem = f.mount()
			f.disk.Store(d)
		}
	})
	if f.problem != nil {
		return f.problem
	}
	if first {
		defer close(f.ready)
	}
	f.relay.Set(c.Address, c.Links)
	for _, s := range f.shapers {
		if err := s.Set(linkfault.Faults(c.Links)); err != nil {
			return err
		}
	}
	if d := f.disk.Load(); d != nil {
		return d.Set(c.Disk)
	}
	return nil
}

// setUpNetwork prefers kernel traffic shaping to the proxy (f.relay), which has to take over etcd's ports.
func (f *faultable) setUpNetwork() {
	if f.newShapers != nil {
		var err error
		if f.shapers, err = f.newShapers(); err != nil {
			fmt.Fprintln(os.Stderr, "firedrill agent: traffic shaping is unavailable, using a proxy on etcd's ports:", err)
		}
	}
	f.relayed = len(f.shapers) == 0
}

// ownProgram is where runtimes put the agent. A chroot has no /proc/self/exe.
const ownProgram = "/.firedrill/firedrill"

func (f *faultable) mountOwn() (*disk.Disk, error) {
	device, err := f.fuse()
	if err != nil {
		return nil, err
	}
	server := exec.Command(ownProgram, "agent", "disk", harness.DiskMount)
	d, err := disk.Mount(harness.DiskMount, device, server, f.parent.Start)
	if err != nil {
		return nil, err
	}
	go func() {
		// Exit with the FUSE server, so that the drill does not blame etcd for the resulting I/O errors.
		fmt.Fprintln(os.Stderr, "firedrill agent: the FUSE server exited:", server.Wait())
		os.Exit(1)
	}()
	return d, nil
}

// sync flushes the page cache of the disk, if the host has one that can fail.
func (f *faultable) sync() error {
	if d := f.disk.Load(); d != nil {
		return d.Sync()
	}
	return nil
}

// measure answers verbDiskSpace.
func (f *faultable) measure(out io.Writer) error {
	d := f.disk.Load()
	if d == nil {
		return errors.New("the host was not built for this fault")
	}
	space, err := d.Space()
	space.Mount = f.dir
	return errors.Join(err, json.NewEncoder(out).Encode(space))
}

// innerPorts is the offset added to etcd's port numbers when the proxy listens on the original ports.
const innerPorts = 20000

// forward implements lifecycle.Forward: it moves etcd behind the proxy if needed, and applies the settings in
// realhost.OverridesPath and a reduced quota. Invalid settings are passed on unchanged, so that etcd reports the error itself.
func (f *faultable) forward(p etcdconfig.Process) (args, env []string, closePorts func()) {
	return f.forwardIn("", p)
}

// forwardIn is forward for a process with another root directory.
func (f *faultable) forwardIn(root string, p etcdconfig.Process) (args, env []string, closePorts func()) {
	config, err := etcdconfig.Read(p)
	if err != nil {
		return p.Args, p.Env, func() {}
	}
	var ports []io.Closer
	overrides, _ := os.ReadFile(realhost.OverridesPath) // the file usually does not exist
	changes := strings.FieldsFunc(string(overrides), func(c rune) bool { return c == '\n' })
	changes = append(changes, quotaChanges(config)...)
	for _, name := range []string{"listen-peer-urls", "listen-client-urls"} {
		if f.relayed && config.Lookup(name).Source != etcdconfig.Default {
			changes = append(changes, name+"="+f.forwardURLs(config.List(name), &ports))
		}
	}
	if len(changes) == 0 {
		return p.Args, p.Env, func() {}
	}
	closePorts = func() {
		for _, p := range ports {
			_ = p.Close()
		}
	}
	args, env, file := config.Change(forwardedConfig, changes...)
	if file != nil && copyConfig(root+config.File, root+forwardedConfig, file) != nil {
		closePorts()
		return p.Args, p.Env, func() {}
	}
	return args, env, closePorts
}

// forwardedConfig is the configuration file of an etcd whose settings forward has changed.
const forwardedConfig = realhost.RunDir + "/changed.yml"

// copyConfig writes a copy with the owner and the mode of the original, so that the same users can read it.
func copyConfig(original, to string, content []byte) error {
	info, err := os.Stat(original)
	if err != nil {
		return err
	}
	if err := writeFile(to, info.Mode(), bytes.NewReader(content)); err != nil {
		return err
	}
	owner := info.Sys().(*syscall.Stat_t)
	return os.Chown(to, int(owner.Uid), int(owner.Gid))
}

// forwardURLs starts a proxy on each URL, and returns the URLs on which etcd must listen instead. If the proxy cannot listen on
// a URL, the URL is left unchanged, so that etcd reports the error itself.
func (f *faultable) forwardURLs(urls []string, ports *[]io.Closer) string {
	for i, text := range urls {
		u, err := url.Parse(text)
		if err != nil {
			continue
		}
		number, _ := strconv.Atoi(u.Port())
		inner := net.JoinHostPort(u.Hostname(), strconv.Itoa(number+innerPorts))
		if port, err := f.relay.Forward(u.Host, inner); err == nil {
			urls[i] = u.Scheme + "://" + inner
			*ports = append(*ports, port)
		}
	}
	return strings.Join(urls, ",")
}
