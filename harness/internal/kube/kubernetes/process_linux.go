package kubernetes

import "syscall"

// detachedAttr returns attributes that start a child in its own session, so that Ctrl-C reaches only the drill. The kernel kills the
// child if this process dies.
func detachedAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
}
