// Package linkfault determines which network faults apply between two addresses, and applies them to a system container's
// packets.
//
// # Faults of packets
//
// The kernel's traffic control drops or delays the packets of a faulty link.
//
//   - A slow link may also lose packets in a burst, if this machine has a small `net.core.rmem_max`.
//   - A one-way partition stalls a connection both ways, because it drops the acknowledgements.
//   - `cut-clients` does not affect a client on a host, such as kube-apiserver. Of the workstation's packets, only etcd's
//     responses are dropped.
//
// This needs a user namespace, the kernel's modules `sch_ingress`, `cls_u32` and `act_mirred`, and an etcd that advertises the
// host's own address. Otherwise the host gets the relay of package network.
package linkfault
