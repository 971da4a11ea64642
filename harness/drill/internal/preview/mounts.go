package preview

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// summarizeMountPoints names each mount point once, with its hosts.
func (r *review) summarizeMountPoints() {
	var mounts []string
	hosts := map[string][]layout.Member{}
	for _, m := range r.cluster.Members {
		for _, p := range m.MountPoints {
			mount := describeMountPoint(p)
			if !slices.Contains(mounts, mount) {
				mounts = append(mounts, mount)
			}
			hosts[mount] = append(hosts[mount], m)
		}
	}
	for i, mount := range mounts {
		mounts[i] += " on " + hostnames(hosts[mount])
	}
	r.summarize("mount points", mounts...)
}

func describeMountPoint(p layout.MountPoint) string {
	if p.HasLostAndFound() {
		return p.Path + " (with lost+found)"
	}
	return p.Path + " (" + p.Type + ")"
}
