package realhost

// The contract for real nodes, which are real hosts with containerd, the kubelet and kubeadm.
const (
	// ControlPlaneDir has the programs that are not in a node's PATH.
	ControlPlaneDir = "/usr/lib/kubernetes"
	// AuditLog is written by a node's kube-apiserver, under apiserverconfig.AuditPolicy.
	AuditLog = "/var/log/firedrill/audit.log"
	// ControlPlaneEndpoint is a name of the workstation, which has the load balancer of the API servers.
	ControlPlaneEndpoint = "control-plane-endpoint"
)
