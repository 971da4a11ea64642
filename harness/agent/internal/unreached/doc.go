// Package unreached reports the host names and addresses that a runbook or a backup job fails to reach from a system container
// (a host or the workstation).
//
// It runs the machine's DNS server, which answers every query with NXDOMAIN, and watches for addresses that do not respond on
// eth0. It changes no routes, sends no packets out of the machine, and needs no more capabilities than sshd. Each attempt is
// traced to its process, so that attempts by services such as etcd and the kubelet can be ignored.
package unreached
