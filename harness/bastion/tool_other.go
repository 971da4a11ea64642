//go:build unix && !linux

package bastion

import "os/exec"

// dieTogether does nothing, because runbooks and game days run only on Linux.
func dieTogether(*exec.Cmd) (undo func()) { return func() {} }
