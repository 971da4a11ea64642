package lack

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

var (
	credentials = lazyregexp.New(`/\.(ssh|aws|kube)/`)
	// kubeadmFiles are files that each node of kubeadm has: see "Implementation details" in its reference.
	kubeadmFiles = lazyregexp.New(`^/var/lib/(containerd|kubelet)(/|$)|^/etc/kubernetes/(` +
		`(admin|super-admin|kubelet|scheduler|controller-manager)\.conf|pki/(ca|sa|apiserver|apiserver-kubelet-client|front-proxy-\w+)\.\w+)$`)
)

// NamesCredentials reports whether a text has the path of a user's credentials.
func NamesCredentials(text string) bool { return credentials.MatchString(text) }

// IsKubeadmFile reports whether each node of kubeadm has a file.
func IsKubeadmFile(path string) bool { return kubeadmFiles.MatchString(path) }
