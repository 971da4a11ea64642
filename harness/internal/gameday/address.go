package gameday

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const localhost = "127.0.0.1"

// CanListen returns an error if Listen would fail at an address. It lets callers check before they build a cluster.
func CanListen(ctx context.Context, address string) error {
	listener, _, err := listenAt(ctx, address)
	if err != nil {
		return err
	}
	return listener.Close()
}

// listenAt listens at an address and returns the host in it, which is loopback if there
// is none.
func listenAt(ctx context.Context, address string) (l net.Listener, host string, err error) {
	port := "0"
	if address != "" {
		if host, port, err = net.SplitHostPort(address); err != nil {
			return nil, "", hint.Add(fmt.Errorf("cannot start the game day dashboard at %q: %w", address, err),
				"use host:port, for example 127.0.0.1:8080, or :8080 for that port on loopback")
		}
	}
	host = cmp.Or(host, localhost)
	l, err = new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, port))
	if err != nil {
		return nil, "", hint.Add(fmt.Errorf("cannot start the game day dashboard at %s: %w", address, err), "use a different address; port 0 selects a free port")
	}
	return l, host, nil
}

// hostNames are the names by which a server is reached.
type hostNames struct {
	loopback bool   // only this machine can reach it
	given    string // the host that it was to listen at
	shown    string // the host in its URLs
	port     string
}

func namesOf(given string, bound net.Addr) hostNames {
	n := hostNames{given: given, shown: given}
	if at, ok := bound.(*net.TCPAddr); ok {
		n.port = fmt.Sprint(at.Port)
		n.loopback = at.IP.IsLoopback()
		if at.IP.IsUnspecified() {
			n.shown = externalAddress()
		}
	}
	return n
}

// externalAddress returns the first address of this machine that others can reach.
func externalAddress() string {
	addresses, _ := net.InterfaceAddrs() // on error, fall back to loopback
	for _, a := range addresses {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	return localhost
}

// address is host:port, for a URL.
func (n hostNames) address() string { return net.JoinHostPort(n.shown, n.port) }

// acceptsHost reports whether a request's Host header names this server. On loopback this prevents DNS rebinding, in which another
// site resolves its own name to 127.0.0.1 to read these pages and submit their forms. On other addresses every page requires a
// token. The port is ignored, because it may be forwarded.
func (n hostNames) acceptsHost(r *http.Request) bool {
	host := strings.ToLower(strings.TrimSuffix((&url.URL{Host: r.Host}).Hostname(), "."))
	if !n.loopback || host == "localhost" || host == strings.ToLower(n.given) {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback()
}
