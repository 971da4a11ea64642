// Package unreached reports the host names and addresses that a runbook or a backup job fails to reach from a system container
// (a host or the workstation).
//
// It runs the machine's DNS server, which knows only the drill's machines, and reports the use of a host's name under an unknown
// domain. It also watches for addresses that do not respond on eth0.
//
// It changes no routes, sends no packets out of the machine, and needs no more capabilities than sshd. Each attempt is
// traced to its process, so that attempts by services such as etcd and the kubelet can be ignored. During the first start of
// etcd, the drill asks for those too: see realhost.UnreachedLog.
package unreached
