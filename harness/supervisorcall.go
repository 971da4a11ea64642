package harness

import "time"

// SupervisorCall records a runbook's attempt to stop or start etcd in a system container. Only the first attempt of each kind
// on each host is recorded. It reveals a stop command that had no effect because etcd was already down.
type SupervisorCall struct {
	Host string             `json:"host"`
	At   time.Duration      `json:"at_ns"`
	Kind SupervisorCallKind `json:"kind"`
}

// SupervisorCallKind says what a runbook asked for.
type SupervisorCallKind string

// The kinds of call.
const (
	// CallStop asked systemd, the container runtime or the kernel to stop etcd, or whether it runs.
	CallStop SupervisorCallKind = "stop"
	// CallRemoveManifest left a running kubelet without etcd's manifest. At is up to a second late.
	CallRemoveManifest SupervisorCallKind = "remove-manifest"
	CallRestart        SupervisorCallKind = "restart" // a restart of etcd's unit
	CallStart          SupervisorCallKind = "start"   // a start of any unit, or a restart of a unit other than etcd's
)
