//go:build linux

package boot

import (
	"errors"
	"fmt"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Confine permanently drops the capabilities that only booting requires, for this process and its descendants.
func Confine() error {
	if err := filterCalls(denyKernel(), denyUserNamespaces()); err != nil {
		return err
	}
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData
	steps := []error{unix.Capget(&header, &sets[0])}
	for _, capability := range []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN, unix.CAP_NET_RAW} {
		_, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_CAPBSET_DROP, capability, 0)
		steps = append(steps, errorOf(errno))
		sets[0].Effective &^= 1 << capability
		sets[0].Permitted &^= 1 << capability
		sets[0].Inheritable &^= 1 << capability
	}
	// Forbid tracing until the next exec, because this process may be in the container engine's network namespace.
	steps = append(steps, unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0))
	_, _, errno := syscall.AllThreadsSyscall(unix.SYS_CAPSET, uintptr(unsafe.Pointer(&header)), uintptr(unsafe.Pointer(&sets[0])), 0)
	if err := errors.Join(append(steps, errorOf(errno))...); err != nil {
		return fmt.Errorf("drop capabilities: %w", err)
	}
	return nil
}

func errorOf(errno syscall.Errno) error {
	if errno == 0 {
		return nil
	}
	return errno
}
