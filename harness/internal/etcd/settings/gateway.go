package settings

import (
	"slices"
	"strings"
)

// OpensPlainGateway reports whether server flags ("name=value") give etcd's JSON gateway a port without TLS. That port
// needs no client certificate, because the gateway calls etcd with the server's own (grpcGatewayDial in etcd's server/embed).
func OpensPlainGateway(flags []string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool {
		urls, found := strings.CutPrefix(flag, "listen-client-http-urls=")
		return found && strings.Contains(strings.ToLower(urls), "http://")
	})
}
