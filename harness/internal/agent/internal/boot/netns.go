//go:build linux

package boot

import (
	"errors"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// netNamespace is a network namespace that is kept alive by an open file instead of a process.
type netNamespace struct{ file *os.File }

const ownNetNamespace = "/proc/thread-self/ns/net"

func newNetNamespace() (ns netNamespace, err error) {
	err = withNetNamespaceRestored(func() (err error) {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return err
		}
		ns.file, err = os.Open(ownNetNamespace)
		return err
	})
	return ns, err
}

func (ns netNamespace) fd() int { return int(ns.file.Fd()) }
func (ns netNamespace) close()  { _ = ns.file.Close() }

// do calls work in the namespace. The sockets that work opens stay there.
func (ns netNamespace) do(work func() error) error {
	return withNetNamespaceRestored(func() error {
		if err := unix.Setns(ns.fd(), unix.CLONE_NEWNET); err != nil {
			return err
		}
		return work()
	})
}

// withNetNamespaceRestored calls work, which may switch network namespaces, on a locked thread, and then restores the thread's
// namespace.
func withNetNamespaceRestored(work func() error) error {
	runtime.LockOSThread()
	home, err := os.Open(ownNetNamespace)
	if err == nil {
		defer home.Close()
		err = work()
		if lost := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); lost != nil {
			return errors.Join(err, lost) // the thread stays locked, and ends with its goroutine
		}
	}
	runtime.UnlockOSThread()
	return err
}
