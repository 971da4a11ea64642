// Package supervisor starts and stops etcd on any host. It uses systemd or the kubelet in system containers, and the etcd
// manifest on other hosts.
package supervisor
