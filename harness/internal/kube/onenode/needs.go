package onenode

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// ErrUnavailable is wrapped in the error from Start if this machine is missing a prerequisite.
var ErrUnavailable = errors.New("no Kubernetes node can run here")

// find checks the node's prerequisites. It returns the paths, by name, of those that are not looked up in PATH: etcd, the CNI
// plugins and the Kubernetes binaries.
func find() (map[string]string, error) {
	if os.Geteuid() != 0 {
		return nil, fmt.Errorf("%w: root is required", ErrUnavailable)
	}
	for _, name := range []string{"containerd", "ctr", "runc", "ip", "mount", "nsenter", "unshare"} {
		if _, err := exec.LookPath(name); err != nil {
			return nil, hint.Add(fmt.Errorf("%w: %w", ErrUnavailable, err), "Debian's packages containerd, runc, iproute2 and util-linux have it")
		}
	}
	if out, err := exec.Command("unshare", "--mount", "--pid", "--net", "--fork", "true").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: no namespaces can be made: %w: %s", ErrUnavailable, err, out)
	}
	own, err := os.Executable()
	if err != nil {
		return nil, err
	}
	found := map[string]string{"etcd": own, "cni": os.Getenv("CNI_PATH")}
	if found["cni"] == "" {
		found["cni"] = "/usr/lib/cni"
	}
	if _, err := os.Stat(filepath.Join(found["cni"], "host-local")); err != nil {
		return nil, hint.Add(fmt.Errorf("%w: no CNI plugins: %w", ErrUnavailable, err), "install Debian's package containernetworking-plugins, or set CNI_PATH")
	}
	dir := os.Getenv("KUBEBUILDER_ASSETS")
	if dir == "" {
		return nil, hint.Add(fmt.Errorf("%w: no programs of Kubernetes", ErrUnavailable), "build them by `make kubernetes`, and set KUBEBUILDER_ASSETS to bin/kubernetes")
	}
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "kubelet"} {
		if found[name], err = filepath.Abs(filepath.Join(dir, name)); err != nil {
			return nil, err
		}
		if _, err := os.Stat(found[name]); err != nil {
			return nil, hint.Add(fmt.Errorf("%w: KUBEBUILDER_ASSETS: %w", ErrUnavailable, err), "`make kubernetes` builds all that a node needs")
		}
	}
	return found, nil
}
