package layout

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Endpoint is the virtual IP address or the load balancer of the API servers, as in kubeadm's --control-plane-endpoint.
type Endpoint struct {
	Host, Port string
	// OnlyWhileReady is true if it accepts connections only while an API server is ready. That applies to kube-vip, which uses
	// Kubernetes' leader election (see its README). A proxy such as HAProxy always accepts connections.
	OnlyWhileReady bool
}

// KubeVIP is how the name of kube-vip's image begins.
const KubeVIP = "kube-vip"

const endpointKey = "control-plane-endpoint"

// String returns HOST:PORT.
func (e Endpoint) String() string { return net.JoinHostPort(e.Host, e.Port) }

// parseEndpoint splits HOST or HOST:PORT.
func parseEndpoint(text string) Endpoint {
	host, port, hasPort := strings.Cut(strings.ToLower(text), ":")
	if !hasPort {
		port = APIServerPort
	}
	return Endpoint{Host: host, Port: strings.TrimLeft(port, "0")}
}

// dnsName matches the names of RFC 1123. kubeadm accepts no others in a certificate.
var dnsName = lazyregexp.New(`^[a-z\d]([a-z\d-]*[a-z\d])?(\.[a-z\d]([a-z\d-]*[a-z\d])?)*$`)

func isControlPlaneEndpoint(text string) bool {
	e := parseEndpoint(text)
	isName := dnsName.MatchString(e.Host) && strings.ContainsFunc(e.Host, unicode.IsLetter)
	return (isName || IsAddress(e.Host)) && isPort(e.Port)
}

// readEndpoint sets the endpoint of Kubernetes nodes. The hosts and the S3 server must be known.
func (c *Cluster) readEndpoint(given settings) error {
	if c.Kubernetes == nil || given.Endpoint == "" {
		return nil
	}
	e := parseEndpoint(given.Endpoint)
	place := c.placeIn(given, endpointKey)
	if e.Host == "localhost" || c.HostNamed(e.Host) != "" {
		return hint.Add(fmt.Errorf("%s: the load balancer cannot use %s, because a host has that name or address", place, e.Host),
			"remove %s, or remove that host if it only runs your load balancer", endpointKey)
	}
	if c.S3 != nil && c.S3.Ports()[e.Port] != "" {
		return hint.Add(fmt.Errorf("%s: the load balancer cannot use port %s, because the drill's S3 server listens there", place, e.Port),
			"use another port in the drill, such as %s", APIServerPort)
	}
	e.OnlyWhileReady = c.Kubernetes.hasKubeVIP
	c.Kubernetes.Endpoint = &e
	return nil
}

// ServedNames returns the host names of the user's servers that the workstation replaces: S3 and the API servers' load balancer.
func (c *Cluster) ServedNames() (names []string) {
	if c.S3 != nil {
		names = c.S3.Names()
	}
	if e := c.Endpoint(); e != nil && !IsAddress(e.Host) {
		names = append(names, e.Host)
	}
	return names
}

// ServedAddresses is like ServedNames, for the servers that the user reaches by address.
func (c *Cluster) ServedAddresses() (addresses []netip.Addr) {
	if c.S3 != nil {
		addresses = c.S3.Addresses()
	}
	if e := c.Endpoint(); e != nil && IsAddress(e.Host) {
		addresses = append(addresses, netip.MustParseAddr(e.Host))
	}
	return addresses
}

// Serves reports whether a host name or an address is among ServedNames or ServedAddresses.
func (c *Cluster) Serves(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return slices.Contains(c.ServedAddresses(), address)
	}
	return slices.Contains(c.ServedNames(), strings.ToLower(host))
}

// Endpoint returns the control-plane endpoint of cluster.yaml. It is nil without one, and unless the hosts are Kubernetes nodes.
func (c *Cluster) Endpoint() *Endpoint {
	if c.Kubernetes == nil {
		return nil
	}
	return c.Kubernetes.Endpoint
}
