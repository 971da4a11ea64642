package clusterimport

import (
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// findMounts detects the mount points of etcd's data and of its write-ahead log. It reads the whole list, because that needs no
// access to these directories. Of several mounts at one directory, the last is the visible one.
func (n *node) findMounts() {
	list := n.shell.ask(listMounts)
	n.knowsMounts = list != ""
	if !n.knowsMounts {
		n.note("could not determine whether %s is on a disk of its own; if it is, set system.mounts in %s", n.member.DataDir, settingsFile)
	}
	var others []layout.MountPoint
	for line := range strings.Lines(list) {
		p := parseMount(line)
		if !layout.IsMountPath(p.Path) {
			continue
		}
		if !n.member.KeepsDataIn(p) {
			others = append(others, p)
			continue
		}
		if n.system.Mounts == nil {
			n.system.Mounts = map[string]string{}
		}
		n.system.Mounts[p.Path] = p.Type
	}
	n.noteLinkedMounts(others)
}

// noteLinkedMounts names those of the mounts that etcd reaches through a symlink. A mount point in the place of the link would be
// wrong, because a runbook can remove or rename a link.
func (n *node) noteLinkedMounts(mounts []layout.MountPoint) {
	for _, dir := range []string{n.member.DataDir, n.member.LogDir()} {
		if len(mounts) == 0 || !isPath(dir) {
			continue
		}
		target := n.shell.ask(resolvePath, dir)
		mounts = slices.DeleteFunc(mounts, func(p layout.MountPoint) bool {
			if p.Contains(target) {
				n.note("%s is on the disk at %s through a symlink, so a drill does not reproduce that mount point", dir, p.Path)
			}
			return p.Contains(target)
		})
	}
}

// parseMount parses a line of listMounts. The result has no path if the line is invalid.
func parseMount(line string) (p layout.MountPoint) {
	columns := strings.Fields(line)
	if len(columns) != 3 || !layout.IsFileSystemType(columns[1]) {
		return p
	}
	p.Path, _ = strconv.Unquote(`"` + columns[0] + `"`) // findmnt writes a blank as \x20
	p.Type = columns[1]
	if columns[2] != "/" {
		p.Type = "bind"
	}
	return p
}
