//go:build linux

package container

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// directSocket connects to a container through a bind-mounted Unix socket (realhost.DirectSocket) instead of docker exec. This
// saves an exec for each power operation, and three relay processes for each client request.
type directSocket struct {
	dir       string
	firstDial sync.Once
}

// socketsDir returns the directory for a drill's direct sockets.
func socketsDir(of *owner.Owner) string { return filepath.Join(of.Dir(), owner.Sockets) }

// createDirect is like create, and gives the container a direct socket if the engine can mount a directory of ours.
func (k *rack) createDirect(ctx context.Context, host string, address netip.Addr, r request) (*machine, error) {
	if !k.runtime.engine.isHere(ctx) { // the engine may run in a VM, which a Unix socket cannot reach
		return k.create(ctx, host, address, r)
	}
	if err := os.MkdirAll(socketsDir(k.owner), 0o700); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(socketsDir(k.owner), host+"-")
	if err != nil {
		return nil, err
	}
	withDir := r
	withDir.HostConfigModifier = func(h *container.HostConfig) {
		r.HostConfigModifier(h)
		h.Mounts = append(h.Mounts, mount.Mount{Type: mount.TypeBind, Source: dir, Target: realhost.DirectDir})
	}
	m, err := k.create(ctx, host, address, withDir)
	if err != nil { // the engine may not see our files, as when firedrill runs in a container
		return k.create(ctx, host, address, r)
	}
	m.direct = &directSocket{dir: dir}
	return m, nil
}

// callAgent runs a command `firedrill agent MODE …` in the container, and returns its streams. It prefers the direct socket.
func (m *machine) callAgent(ctx context.Context, command []string) (io.ReadWriteCloser, error) {
	if m.direct != nil {
		if conn, err := m.direct.call(ctx, command[2]); err == nil {
			return conn, nil
		}
	}
	s, err := attach(ctx, m.engine.api, m.id, command)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// listenTimeout is how long the first call waits for the socket of a container that has just started.
const listenTimeout = 5 * time.Second

func (d *directSocket) call(ctx context.Context, mode string) (net.Conn, error) {
	var timeout time.Duration // later calls try once
	d.firstDial.Do(func() { timeout = listenTimeout })
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var conn net.Conn
	err := wait.Until(ctx, 10*time.Millisecond, "the container listens", func(context.Context) (bool, string) {
		var refusal error
		conn, refusal = d.dial()
		return refusal == nil, fmt.Sprint(refusal)
	})
	if err != nil {
		return nil, err
	}
	if _, err := fmt.Fprintln(conn, mode); err != nil {
		_ = conn.Close() // it has failed already
		return nil, err
	}
	return conn, nil
}

// dial connects through /proc/self/fd, because a socket path is limited to 107 bytes.
func (d *directSocket) dial() (net.Conn, error) {
	dir, err := os.Open(d.dir)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return net.Dial("unix", fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), realhost.DirectSocket))
}
