package settings

import (
	"maps"
	"slices"
	"strings"
)

// leftHostNetworkHarm compares the ports that etcd had in the host's network with those that its container publishes now.
func leftHostNetworkHarm(before, after set) string {
	listened := listenedPorts(before)
	listening := listenedPorts(after)
	published := map[string]reach{}
	for mapping, r := range reachOf(strings.Fields(after.value(containerPorts))) {
		onHost, inside, _ := strings.Cut(mapping, ":")
		if listening[inside] > fromHost { // Docker does not forward to the container's loopback address
			published[onHost] = max(published[onHost], r)
		}
	}

	for _, port := range slices.Sorted(maps.Keys(listened)) {
		if published[port] < listened[port] {
			return "clients can no longer reach port " + port + ", where etcd used to listen on the host's network"
		}
		if listened[port] == fromHost && published[port] > fromHost {
			return "other hosts can reach port " + port + ", where etcd used to listen only on the host's loopback address"
		}
	}
	return ""
}

// listenedPorts returns the reach of etcd's ports for clients and metrics: fromHost or fromOneNetwork. It leaves out the peer
// port, because a single member does not need it, and a larger cluster fails other checks without it.
func listenedPorts(s set) map[string]reach {
	ports := map[string]reach{}
	for _, name := range []string{"listen-client-urls", "listen-client-http-urls", "listen-metrics-urls"} {
		for _, text := range list(s.value(name)) {
			if !strings.HasPrefix(text, "http") {
				continue
			}
			r := fromOneNetwork
			if Loopback(text) {
				r = fromHost
			}
			port := portOfURL(text)
			ports[port] = max(ports[port], r)
		}
	}
	return ports
}

// portOfURL returns the port of a URL that etcd accepts. Such a URL always ends with its port.
func portOfURL(url string) string {
	return strings.TrimSuffix(url[strings.LastIndex(url, ":")+1:], "/")
}

// PortInside returns the port of etcd to which a host's port leads other hosts. These differ only if etcd runs in a container with its
// own network. It returns "" if that port is not published.
func PortInside(supervision []string, port string) string {
	s := parse(supervision)
	if network := s.value(containerNetwork); network == "" || network == "host" {
		return port
	}
	for mapping, r := range reachOf(strings.Fields(s.value(containerPorts))) {
		if onHost, inside, _ := strings.Cut(mapping, ":"); r > fromHost && onHost == port {
			return inside
		}
	}
	return ""
}

// IsUnpublished reports whether a host's etcd runs in a container that other hosts cannot reach at the port of a URL.
func IsUnpublished(supervision []string, clientURL string) bool {
	return PortInside(supervision, portOfURL(clientURL)) == ""
}
