package harness

import "time"

// SupervisorCall is a runbook's first attempt of one kind to stop or start etcd on a real host. It shows a stop that had no
// effect because etcd was down already.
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
	CallRestart        SupervisorCallKind = "restart" // etcd's unit
	CallStart          SupervisorCallKind = "start"   // any unit, or a restart of another unit
)
