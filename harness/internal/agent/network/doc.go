// Package network implements a TCP proxy that injects network faults in front of a host's etcd.
//
// The proxy works on byte streams, so it requires neither privileges nor netem, and passes TLS through. It reproduces what an
// application sees over TCP: during a partition nothing arrives, and the pending data is delivered once the link is restored;
// packet loss appears as a retransmission delay.
//
// The package is separate from the agent because it depends on neither etcd nor the agent's protocol.
//
// # The relay
//
// On hosts that cannot use package linkfault, in game days and in scenarios that break the network, connections to etcd pass
// through this proxy, the relay. It listens on the ports from etcd's flags, variables or configuration file, and etcd listens on
// ports that are 20000 higher. So etcd's log shows 22379 and 22380, and 127.0.0.1 for every peer. If etcd takes its ports from
// its defaults, it bypasses the relay, and network faults do not affect connections to it. A game day with --faulty-network=false
// has no relay.
//
//   - A cut link is silent.
//   - The relay simulates a lost packet by a pause of 200 ms, which doubles with each further loss.
//   - A one-way partition lets the other direction flow, unlike a real one.
//   - A new connection over a cut link is accepted, and closed after 5 s. If etcd is not running, the connection is refused.
package network
