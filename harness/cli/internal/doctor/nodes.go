package doctor

import (
	"errors"
	"io/fs"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkRealNodes returns the first problem that prevents running Kubernetes nodes. It reads the kernel's files under root.
func checkRealNodes(realHosts, programs Finding, root fs.FS) Finding {
	kernelErr := checkKernel(root)
	switch {
	case realHosts.State == Blocked:
		return realHosts
	case programs.State == Blocked:
		return programs
	case kernelErr != nil:
		return fromError(Blocked, kernelErr)
	case programs.State == Untried:
		return programs
	}
	return untried(programs.Detail+", but user namespaces and macvlan can be tested only by starting a node",
		"try your runbook with firedrill run quorum-lost --cluster kubeadm --kubernetes")
}

// checkKernel returns an error if the kernel's files prove that a host cannot have a user namespace. Restrictions for
// ordinary users do not count, because the engine's root creates the namespace.
func checkKernel(root fs.FS) error {
	if sysctl(root, "user/max_user_namespaces") == "0" {
		return hint.Add(errors.New("user namespaces are disabled: user.max_user_namespaces is 0"),
			"sudo sysctl user.max_user_namespaces=15000 enables them system-wide")
	}
	if lacksModule(root, "macvlan") {
		return hint.Add(errors.New("the macvlan kernel module is missing"), "install your kernel's extra modules, and run sudo modprobe macvlan")
	}
	return nil
}

// lacksModule reports whether a module is neither loaded, built in nor installed. It returns false if the lists of
// modules are missing, as in a container.
func lacksModule(root fs.FS, name string) bool {
	if _, err := fs.Stat(root, "sys/module/"+name); err == nil {
		return false
	}
	for _, list := range []string{"modules.builtin", "modules.dep"} {
		modules, err := fs.ReadFile(root, path.Join("lib/modules", sysctl(root, "kernel/osrelease"), list))
		if err != nil || strings.Contains(string(modules), "/"+name+".ko") {
			return false
		}
	}
	return true
}

// sysctl returns a setting of the kernel, or "" if it cannot be read.
func sysctl(root fs.FS, name string) string {
	value, _ := fs.ReadFile(root, "proc/sys/"+name)
	return strings.TrimSpace(string(value))
}
