package layout

import (
	"path"
	"slices"
	"strings"
)

// FilesOf returns the user's files on a host, or on the workstation if host is "".
func (c *Cluster) FilesOf(host string) []File {
	for _, m := range c.Hosts() {
		if m.Host == host {
			return m.Files
		}
	}
	return c.Workstation.Files
}

// DirsWith returns the host directories from which a relative path resolves to a known path or one of its parents. Known paths
// are the user's tree, the data directories and the backup job's locations. Leading ".." elements are ignored.
func (c *Cluster) DirsWith(relative string) (dirs []string) {
	relative = path.Join("/", relative) + "/"
	var known []string
	if c.Job != nil {
		known = slices.Clone(c.Job.Files)
	}
	for _, m := range c.Hosts() {
		known = append(known, m.DataDir)
		known = append(known, m.Dirs...)
		for _, f := range m.Files {
			known = append(known, f.Path)
		}
	}

	for _, name := range known {
		if at := strings.LastIndex(name+"/", relative); at > 0 && path.IsAbs(name) && !slices.Contains(dirs, name[:at]) {
			dirs = append(dirs, name[:at])
		}
	}
	return dirs
}
