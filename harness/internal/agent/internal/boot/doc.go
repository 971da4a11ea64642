// Package boot implements PID 1 of a system container, which is either an etcd host or the workstation. The container starts
// with the capabilities SYS_ADMIN and NET_ADMIN, and this package ensures that no program that a runbook can modify ever gets
// them. If booting fails, the container exits. There are two ways to boot.
//
// With a user namespace (see Supervise), the host runs nested in the container, with realhost.HostRoot as its root directory
// and its users mapped to unprivileged IDs. PID 1 stays outside the namespace. It starts and kills the host to simulate
// powering on and off, and preserves the host's files between boots.
//
// Without a user namespace (see Run), PID 1 sets up the network and the mounts, drops the capabilities, and executes systemd.
// While it is privileged, it reads its configuration only from the container's environment and from directories that it makes
// read-only. A runbook therefore cannot gain privileges by editing files and rebooting.
package boot
