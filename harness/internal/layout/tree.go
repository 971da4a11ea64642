package layout

import (
	"path"
	"slices"
	"strings"
)

// dirsIn returns the directories below these directories of the cluster, as paths on a machine. Each follows its parent.
func (c *Cluster) dirsIn(tops ...string) (dirs []string) {
	for _, name := range c.dirs {
		top, below, _ := strings.Cut(name, "/")
		dir := usrMerged("/" + below)
		if slices.Contains(tops, top) && below != "" && !hostsOwn.MatchString(dir+"/") {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// chooseDirs selects the directories to create on the host. It omits those whose existence means something to etcd or Docker,
// and those of etcd's certificates, which an empty replacement must lack.
func (n *node) chooseDirs() {
	managed := []string{path.Dir(DockerVolumes)}
	if n.config != nil {
		managed = append(managed, n.DataDir, n.onHost(n.config.WALDir()))
	}
	certificates := n.CertificateFiles()

	for _, dir := range n.cluster.dirsIn(shared, n.Hostname) {
		isManaged := slices.ContainsFunc(managed, func(top string) bool { return top != "" && strings.HasPrefix(dir+"/", top+"/") })
		hasCertificate := slices.ContainsFunc(certificates, func(file string) bool { return path.Dir(file) == dir })
		if !isManaged && !hasCertificate {
			n.Dirs = append(n.Dirs, dir)
		}
	}
}
