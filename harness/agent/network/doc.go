// Package network implements a TCP proxy that injects network faults in front of a host's etcd.
// This package is for firedrill's own use.
//
// The proxy works on byte streams, so it requires neither privileges nor netem, and passes TLS through. It reproduces what an
// application sees over TCP: during a partition nothing arrives, and the pending data is delivered once the link is restored;
// packet loss appears as a retransmission delay.
//
// The package is separate from the agent because it depends on neither etcd nor the agent's protocol.
package network
