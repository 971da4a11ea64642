package firstboot

import (
	_ "embed" // for the script
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

//go:embed mounts.sh
var mountsScript string

// mountPoints returns the commands that make a host's mount points look like new file systems.
func mountPoints(m layout.Member) string {
	if len(m.MountPoints) == 0 {
		return ""
	}
	var script strings.Builder
	script.WriteString(mountsScript)
	for _, p := range m.MountPoints {
		if slices.Contains(ownedBy(m), p.Path+"/") || p.Path == m.LogDir() {
			script.WriteString(call("own_if_empty", p.Path))
		}
		if member := m.DataDir + "/member"; strings.HasPrefix(p.Path+"/", member+"/") {
			script.WriteString(call("own", member, p.Path))
		}
		if p.HasLostAndFound() {
			script.WriteString(call("add_lost_and_found", p.Path))
		}
	}
	return script.String() + call("keep_mounted", m.MountPaths()...)
}
