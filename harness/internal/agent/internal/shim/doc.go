// Package shim reports the starts and the exits of etcd to the agent of a system container.
//
//	firedrill agent etcd …    the etcd in the PATH: reports to the agent, and becomes etcd
//	firedrill agent stopped   the unit's ExecStopPost: lets the agent see the exit
//
// Both commands must start quickly, because systemd waits for them. They therefore run in this package's init function, before
// the etcd and Kubernetes packages are initialized. The bastion's package wrapper uses the same technique, and documents the
// restrictions on imports.
package shim
