//go:build linux

package process

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/sandbox"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// fence lists the namespaces that, in addition to a chroot, isolate a host from the operator's machine. The combination that
// the kernel allows is probed once.
type fence struct {
	user bool // a user namespace, in which an ordinary user may chroot
	pids bool // a PID namespace, so that all of the host's processes die together
}

func (f fence) String() string {
	text := "chroot"
	if f.user {
		text += ", user namespace"
	}
	if f.pids {
		text += ", PID namespace"
	}
	return text
}

// attr returns the attributes for starting the first process of a host whose root directory is root.
func (f fence) attr(root string) *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{
		Chroot:    root,
		Setsid:    true, // Ctrl-C must reach only firedrill, which then stops the hosts cleanly
		Pdeathsig: syscall.SIGKILL,
	}
	if f.pids {
		attr.Cloneflags |= syscall.CLONE_NEWPID
	}
	if f.user {
		attr.Cloneflags |= syscall.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Geteuid(), Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getegid(), Size: 1}}
	}
	return attr
}

// bestFence returns the most preferred isolation that works on this system. It tests each with a chroot into dir, which must
// exist and must not contain a program named "nothing".
func bestFence(dir string) (fence, error) {
	candidates := []fence{{user: true, pids: true}, {user: true}}
	if os.Geteuid() == 0 {
		// As root, avoid a user namespace if possible: chown then works, and user namespaces may be disabled.
		candidates = []fence{{pids: true}, {}, {user: true, pids: true}}
	}
	var tried []error
	for _, f := range candidates {
		err := f.try(dir)
		if err == nil {
			return f, nil
		}
		tried = append(tried, fmt.Errorf("%s: %w", f, err))
	}
	return fence{}, hint.Add(fmt.Errorf("chroot into %s: not permitted on this system\n%w", dir, errors.Join(tried...)), "%s", fenceHint(os.Geteuid()))
}

// try starts a program that does not exist. ENOENT proves that the namespaces and chroot succeeded.
func (f fence) try(dir string) error {
	p, err := os.StartProcess("/nothing", []string{"nothing"}, &os.ProcAttr{Dir: "/", Sys: f.attr(dir)})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		return errors.Join(fmt.Errorf("the chroot test unexpectedly found a program at /nothing"), p.Kill(), p.Release())
	}
	return err
}

// fenceHint returns advice for a failed chroot. For root it names the missing capability. For other users it names the setting
// that disables user namespaces, if one is found.
func fenceHint(user int) string {
	if user == 0 {
		return "add the SYS_CHROOT capability to this container: use securityContext.capabilities.add in a pod, or --cap-add with docker run"
	}
	if remedy := sandbox.UserNamespaceRemedy(); remedy != "" {
		return "run firedrill with sudo, or " + remedy + ", or use --runtime container"
	}
	return "run firedrill with sudo or on a system that allows user namespaces, or use --runtime container"
}
