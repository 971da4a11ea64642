package clusterimport

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// findUtilities records which of a default server's utilities the node has, on the PATH of root or of the ssh user.
func (n *node) findUtilities() {
	dirs := slices.Concat(n.programDirsOfRoot(), strings.Split(n.system.Path, ":"))
	slices.Sort(dirs)
	var names []string
	for _, dir := range slices.Compact(dirs) {
		if !isPath(dir) {
			continue
		}
		a, _ := n.shell.try(listDir, dir)
		if dir == "/usr/bin" && !a.ok() {
			return // every utility would appear to be missing
		}
		names = append(names, strings.Split(a.output, "\n")...)
	}
	if n.shell.ask(listDir, layout.TimeZoneDir) != "" {
		names = append(names, layout.TimeZones)
	}

	found := slices.DeleteFunc(layout.Utilities(), func(name string) bool { return !slices.Contains(names, name) })
	n.system.Utilities = &found
}
