package bastion

import (
	"os/exec"
	"runtime"
	"syscall"
)

// killWithParent makes the kernel kill the child when this process dies. The parent-death signal is tied to the thread that starts
// the child, so the goroutine stays locked to its thread until undo is called.
func killWithParent(child *exec.Cmd) (undo func()) {
	runtime.LockOSThread()
	child.SysProcAttr.Pdeathsig = syscall.SIGKILL
	return runtime.UnlockOSThread
}
