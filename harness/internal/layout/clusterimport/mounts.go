package clusterimport

import (
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// findMounts detects the mount points of etcd's data and of its write-ahead log.
func (n *node) findMounts() {
	dirs := []string{n.member.DataDir}
	if log := n.member.LogDir(); isPath(log) {
		dirs = append(dirs, log)
	}
	for _, dir := range dirs {
		p, ok := parseMount(n.shell.ask(showMount, dir))
		if !ok && dir == n.member.DataDir {
			n.note("could not determine whether %s is on a disk of its own; if it is, set system.mounts in %s", dir, settingsFile)
		}
		// Behind a symlink, which a drill does not reproduce, the mount point is not on the way to the directory.
		if !ok || !layout.IsMountPath(p.Path) || !p.Contains(dir) {
			continue
		}
		if n.system.Mounts == nil {
			n.system.Mounts = map[string]string{}
		}
		n.system.Mounts[p.Path] = p.Type
	}
}

// parseMount parses the output of showMount. Of several mounts at one directory, the last is the visible one.
func parseMount(output string) (p layout.MountPoint, ok bool) {
	for _, line := range slices.Backward(strings.Split(output, "\n")) {
		columns := strings.Fields(line)
		if len(columns) != 3 || !layout.IsFileSystemType(columns[1]) {
			continue
		}
		dir, err := strconv.Unquote(`"` + columns[0] + `"`) // findmnt writes a blank as \x20
		if columns[2] != "/" {
			return layout.MountPoint{Path: dir, Type: "bind"}, err == nil
		}
		return layout.MountPoint{Path: dir, Type: columns[1]}, err == nil
	}
	return p, false
}
