// Package lifecycle tracks etcd on one host: its state, its log, the reason for each exit, and the origin of its data. Packages
// kubelet, systemd and docker share it.
package lifecycle
