//go:build unix && !linux

package bastion

import "os/exec"

// killWithParent does nothing, because runbooks and game days run only on Linux.
func killWithParent(*exec.Cmd) (undo func()) { return func() {} }
