//go:build linux

package shim

import (
	"os"
	"path"
	"slices"
)

const (
	unitDir = "/run/systemd/system"
	// hookFile is the drop-in of a unit. It comes last by its name, because an earlier one may empty ExecStopPost.
	hookFile = "zz-firedrill.conf"
)

// InstallHook has the unit report each exit. It is called before systemd starts. "-" ignores a failure, and "+"
// lifts the unit's restrictions: see "Command lines" in systemd.service(5).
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
