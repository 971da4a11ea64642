// Package network is the relay through which connections reach the etcd of a host whose network can fail.
// This package is for firedrill's own use.
//
// It works on the bytes of TCP connections, so it needs no privileges and no netem, and TLS passes through it. It gives
// programs what TCP would: a cut link is silence, and what was sent meanwhile arrives when the link is back; a lost
// segment is a pause until it is sent again.
//
// It is apart from the agent because it knows neither etcd nor sessions.
package network
