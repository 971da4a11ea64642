package layout

import (
	"path"
	"slices"
)

// findOtherEtcds finds the units and the static Pods that would start an etcd other than the node's member.
func (n *node) findOtherEtcds() {
	n.OtherEtcds = slices.DeleteFunc(slices.Clone(n.Idle), func(unit string) bool { return !n.runsEtcd(unit) })
	if n.Manifest == "" {
		return
	}
	for _, f := range n.glob(path.Dir(n.Manifest) + "/*") {
		if f.Path != n.Manifest && n.scratch().readPod(f.Path) == nil {
			n.OtherEtcds = append(n.OtherEtcds, path.Base(f.Path))
		}
	}
}
