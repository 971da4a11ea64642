package realhost

// Paths and names on Kubernetes nodes, which are system containers with containerd, the kubelet and kubeadm.
const (
	// ControlPlaneDir has the programs that are not in a node's PATH.
	ControlPlaneDir = "/usr/lib/kubernetes"
	// AuditLog is written by a node's kube-apiserver, according to apiserverconfig.AuditPolicy. It is outside /var/log, because
	// runbooks delete files there.
	AuditLog = "/var/cache/firedrill/audit"
	// DormantPath is a marker file that keeps a new node's kubelet from running until etcd is allowed to start or the kubelet's
	// unit is restarted. This is needed because a kubelet that has never reached an API server does not remove Pods (deletePod
	// in pkg/kubelet/kubelet.go).
	DormantPath = RunDir + "/dormant"
	// ControlPlaneEndpoint is a host name of the workstation, which runs the API servers' load balancer. kubeadm always
	// includes this name in their certificates.
	ControlPlaneEndpoint = "kubernetes"
)
