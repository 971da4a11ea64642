// Package realhost defines the interfaces and paths that a drill, a runtime and the agent share for system containers. These
// are Debian containers with systemd and sshd, in which the user's runbook runs unchanged.
package realhost
