// Package shim reports the starts and the exits of etcd to the agent of a real host.
//
//	firedrill agent etcd …    the etcd in the PATH: reports to the agent, and becomes etcd
//	firedrill agent stopped   the unit's ExecStopPost: lets the agent see the exit
//
// systemd waits for both commands. So they run in this package's init, before etcd's and Kubernetes' packages are initialized.
// The bastion's package wrapper does the same, and explains which imports that rules out.
package shim
