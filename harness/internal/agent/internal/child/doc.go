// Package child starts the processes of a host. Each has its own process group, which is killed when the process exits or
// the agent dies. The shell and the kubelet both use it.
package child
