//go:build linux

package docker

import (
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// dialTimeout ends an attempt to reach a container that has just lost its address.
const dialTimeout = time.Second

// ForwardClient connects one of the drill's clients to an etcd whose port is not published. It dials the container's address,
// as another container would.
func (w *Watcher) ForwardClient(client net.Conn) {
	address := w.etcdAddress()
	if address == "" {
		return
	}
	etcd, err := net.DialTimeout("tcp", net.JoinHostPort(address, strconv.Itoa(w.config.Container.Unpublished)), dialTimeout)
	if err == nil {
		realhost.Join(client, etcd)
	}
}

// etcdAddress returns the address of the oldest etcd that runs, or "" if none does.
func (w *Watcher) etcdAddress() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	at := slices.IndexFunc(w.running, func(p *process) bool { return !p.gone })
	if at < 0 {
		return ""
	}
	for _, network := range w.containerOf(w.running[at]).NetworkSettings.Networks {
		if network.IPAddress != "" {
			return network.IPAddress
		}
	}
	return "127.0.0.1" // the container uses host networking
}
