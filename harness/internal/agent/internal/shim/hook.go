//go:build linux

package shim

import (
	"os"
	"path"
	"slices"
)

const (
	unitDir = "/run/systemd/system"
	// hookFile is the name of the systemd drop-in. It sorts last, because other drop-ins may reset ExecStopPost.
	hookFile = "zz-firedrill.conf"
)

// InstallHook adds an ExecStopPost command that reports each exit of the unit to the agent. It is called before systemd starts.
// The prefix "-" ignores a failure, and "+" lifts the unit's restrictions: see "Command lines" in systemd.service(5).
func InstallHook(unit string) error {
	dir := path.Join(unitDir, unit+".d")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(path.Join(dir, hookFile), []byte("[Service]\nExecStopPost=-+"+ownProgram+" agent stopped\n"), 0o644)
}

func hasHook() bool {
	entries, _ := os.ReadDir(unitDir) // without the directory there is no hook
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		_, err := os.Stat(path.Join(unitDir, e.Name(), hookFile))
		return err == nil
	})
}
