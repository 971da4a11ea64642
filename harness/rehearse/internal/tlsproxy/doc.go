// Package tlsproxy lets clients without TLS reach an etcd that requires a client certificate. It carries gRPC as well as
// HTTP/1.1, which etcd's JSON gateway, /health and /metrics use.
package tlsproxy
