// Package crictl simulates crictl in system containers. It implements the commands that runbooks use, for the Pods of the
// agent's simulated kubelet.
//
// Its flags, columns and exit codes are those of cri-tools 1.37 (cmd/crictl). A call either behaves as there, or is
// reported as unsupported.
package crictl
