package layout

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// findUnitPaths sets Prepared from the output of the unit (systemd.exec(5), "StandardOutput=") and of its scripts.
func (n *node) findUnitPaths() {
	n.findSandboxPaths()
	written := slices.Clone(n.writes)
	for _, key := range []string{"StandardOutput", "StandardError"} {
		value, _ := n.specified(n.service.last(key).value) // an unknown specifier is usually in the file's name
		_, file, _ := strings.Cut(value, ":")
		written = append(written, file)
	}
	for _, file := range written {
		switch dir := path.Dir(file) + "/"; {
		case !path.IsAbs(file), hostsOwn.MatchString(file), strings.Contains(dir, unknownOutput):
		case dir == "/var/log/" && !strings.Contains(file, unknownOutput): // etcd's user cannot create it there
			n.Prepared = append(n.Prepared, file)
		default:
			n.Prepared = append(n.Prepared, dir)
		}
	}
}

// findSandboxPaths sets SandboxPaths to the paths without which systemd cannot set up the unit's sandbox (systemd.exec(5),
// "ReadWritePaths="). The user's nodes have them, because etcd runs there.
func (n *node) findSandboxPaths() {
	for _, access := range []string{"ReadWrite", "ReadOnly", "Inaccessible"} {
		for _, a := range slices.Concat(n.service[access+"Paths"], n.service[access+"Directories"]) {
			for word := range strings.FieldsSeq(a.value) {
				name := path.Clean(strings.Trim(word, `"'+`))
				_, copied := n.file(name)
				issued := slices.ContainsFunc(n.Flags, func(flag string) bool { return strings.HasSuffix(flag, "-file="+name) })
				if path.IsAbs(name) && !copied && !issued {
					n.SandboxPaths = append(n.SandboxPaths, name)
				}
			}
		}
	}
}

// findPodPaths sets Prepared from the volumes that a kubelet does not create, and notes the files that are missing.
func (n *node) findPodPaths() {
	for _, m := range n.pod.Mounts {
		_, copied := n.file(m.HostPath)
		issued := slices.ContainsFunc(n.Flags, func(flag string) bool { return strings.HasSuffix(flag, "-file="+m.HostPath) })
		switch {
		case m.Type == "Directory":
			n.Prepared = append(n.Prepared, path.Clean(m.HostPath)+"/")
		case m.Type == "File" && !copied && !issued:
			n.notes = append(n.notes, n.placeOf(m.HostPath)+": "+fmt.Sprintf(missing, m.HostPath))
		}
	}
}
