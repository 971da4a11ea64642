//go:build linux

package boot

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Offsets in struct seccomp_data: see seccomp(2).
const numberAt, archAt, flagsAt = 0, 4, 16

func load(at uint32) unix.SockFilter { return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_ABS, K: at} }

func test(how uint16, value uint32, skipIf, skipElse uint8) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | how, K: value, Jt: skipIf, Jf: skipElse}
}

func fail(errno unix.Errno) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(errno)}
}

// denyKernel returns rules that deny system calls which expose kernel state without requiring a capability. Docker's default
// profile allows them only because the container started with SYS_ADMIN.
func denyKernel() []unix.SockFilter {
	rules := []unix.SockFilter{load(numberAt)}
	for _, call := range []uint32{unix.SYS_BPF, unix.SYS_PERF_EVENT_OPEN, unix.SYS_FANOTIFY_INIT, unix.SYS_SYSLOG} {
		rules = append(rules, test(unix.BPF_JEQ, call, 0, 1), fail(unix.EPERM))
	}
	return rules
}

// denyUserNamespaces denies a new user namespace, which would bring SYS_ADMIN back.
func denyUserNamespaces() []unix.SockFilter {
	return []unix.SockFilter{
		load(numberAt),
		test(unix.BPF_JEQ, unix.SYS_UNSHARE, 0, 1), fail(unix.EPERM),
		// A filter cannot read the flags of clone3. After ENOSYS, the C library calls clone.
		test(unix.BPF_JEQ, unix.SYS_CLONE3, 0, 1), fail(unix.ENOSYS),
		test(unix.BPF_JEQ, unix.SYS_CLONE, 0, 3), load(flagsAt), test(unix.BPF_JSET, unix.CLONE_NEWUSER, 0, 1), fail(unix.EPERM),
	}
}

// filterCalls applies rules to this process and all that it starts. It also denies the calls of other architectures.
func filterCalls(rules ...[]unix.SockFilter) error {
	arch, ok := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
	if !ok {
		return errors.New("system containers require amd64 or arm64")
	}
	const x32 = 1 << 30
	program := slices.Concat([]unix.SockFilter{
		load(archAt), test(unix.BPF_JEQ, arch, 1, 0), fail(unix.EPERM),
		load(numberAt), test(unix.BPF_JGE, x32, 0, 1), fail(unix.EPERM),
	}, slices.Concat(rules...), []unix.SockFilter{{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW}})
	filter := unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	thread, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC, uintptr(unsafe.Pointer(&filter)))
	switch {
	case errno != 0:
		return fmt.Errorf("filter system calls: %w", errno)
	case thread != 0:
		return fmt.Errorf("filter system calls: thread %d has another filter", thread)
	}
	return nil
}
