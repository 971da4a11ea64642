//go:build unix && !linux

package kubernetes

import "syscall"

// detachedAttr returns attributes that start a child in its own session, so that Ctrl-C reaches only the drill.
func detachedAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
