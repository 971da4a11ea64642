package timerslack

import (
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// slack is how late a timer may fire. Outages are measured in steps of 20 ms, and etcd's heartbeat has 100 ms.
const slack = time.Millisecond

// Raise applies to this process, and to those that it starts later. It does nothing in a program that uses cgo.
func Raise() {
	if now, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); err != nil || time.Duration(now) >= slack {
		return
	}
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(slack), 0) // a failure only costs CPU time
}
