package layout

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// findUnitPaths adds to Prepared the paths that the unit (systemd.exec(5), "StandardOutput=") and its scripts need for writing
// their output.
func (n *node) findUnitPaths() {
	n.findSandboxPaths()
	written := slices.Clone(n.writes)
	for _, key := range []string{"StandardOutput", "StandardError"} {
		value, _ := n.expandSpecifiers(n.service.last(key).value) // an unknown specifier usually affects only the file name, not the directory
		_, file, _ := strings.Cut(value, ":")
		written = append(written, file)
	}
	for _, file := range written {
		switch dir := path.Dir(file) + "/"; {
		case !path.IsAbs(file), hostsOwn.MatchString(file), strings.Contains(dir, unknownOutput):
		case dir == "/var/log/" && !strings.Contains(file, unknownOutput): // etcd's user cannot create files in /var/log
			n.Prepared = append(n.Prepared, file)
		default:
			n.Prepared = append(n.Prepared, dir)
		}
	}
}

// findSandboxPaths sets SandboxPaths and BindTargets. Unless the SandboxPaths exist, systemd cannot set up the unit's sandbox
// (systemd.exec(5), "ReadWritePaths="). They must exist on the user's nodes, since etcd runs there.
func (n *node) findSandboxPaths() {
	for _, access := range []string{"ReadWrite", "ReadOnly", "Inaccessible"} {
		for _, name := range slices.Concat(n.pathsOf(access+"Paths"), n.pathsOf(access+"Directories")) {
			if path.IsAbs(name) && !n.provides(name) {
				n.SandboxPaths = append(n.SandboxPaths, name)
			}
		}
	}
	for _, bind := range n.pathsOf("BindPaths") {
		parts := strings.Split(strings.TrimPrefix(bind, "-"), ":") // SOURCE[:TARGET[:OPTIONS]]
		if target := parts[min(1, len(parts)-1)]; !n.provides(target) {
			n.BindTargets = append(n.BindTargets, target)
		}
	}
}

// pathsOf returns the paths of a setting of the unit.
func (n *node) pathsOf(key string) (paths []string) {
	for _, a := range n.service[key] {
		value, _ := n.expandSpecifiers(a.value) // with an unknown specifier, systemd says which path is missing
		for word := range strings.FieldsSeq(value) {
			paths = append(paths, path.Clean(strings.Trim(word, `"'+`)))
		}
	}
	return paths
}

// provides reports whether a host gets a file: as a copy of the user's, or as a certificate.
func (n *node) provides(name string) bool {
	_, copied := n.file(name)
	return copied || slices.ContainsFunc(n.Flags, func(flag string) bool { return strings.HasSuffix(flag, "-file="+name) })
}

// findPodPaths sets Prepared from the volumes that a kubelet does not create, and notes the files that are missing.
func (n *node) findPodPaths() {
	for _, m := range n.pod.Mounts {
		switch {
		case m.Type == "Directory":
			n.Prepared = append(n.Prepared, path.Clean(m.HostPath)+"/")
		case m.Type == "File" && !n.provides(m.HostPath):
			n.notes = append(n.notes, n.placeOf(m.HostPath)+": "+fmt.Sprintf(missing, m.HostPath))
		}
	}
}

// jobPaths returns the paths that must exist before systemd can start the job's service, and the targets of its BindPaths=.
// It leaves out the paths that etcd or the drill creates later.
func (n *node) jobPaths(unit string, s service) (paths, bindTargets []string) {
	job := n.scratch()
	job.Unit = unit
	job.service = s
	job.Flags = n.Flags
	job.findSandboxPaths()
	needed := slices.Concat(job.SandboxPaths, job.pathsOf("WorkingDirectory"))
	return slices.DeleteFunc(needed, func(name string) bool {
		isIssued := func(c harness.TLSFiles) bool { return name == c.CA || name == c.ClientCert || name == c.ClientKey }
		isEtcds := n.DataDir != "" && strings.HasPrefix(name, n.DataDir+"/")
		return !path.IsAbs(name) || isEtcds || slices.ContainsFunc(n.Clients, isIssued)
	}), job.BindTargets
}
