package firstboot

import (
	_ "embed" // for the script
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed crictl.bash
var crictlScript string

// crictlCommand returns the content of /usr/bin/crictl for a host with a kubelet.
func crictlCommand(m layout.Member) string {
	const interpreter = "#!/bin/bash -p\n"
	if m.Components != nil {
		return interpreter + "program=(" + realhost.ControlPlaneDir + "/crictl)\n" + crictlScript
	}

	var images strings.Builder
	images.WriteString(words.Quote(m.Image))
	for _, f := range m.Files {
		if path.Dir(f.Path) != path.Dir(m.Manifest) {
			continue
		}
		pod, _ := staticpod.Parse(f.Content) // a Pod without etcd has its images too
		for _, image := range slices.Sorted(maps.Values(pod.Images)) {
			images.WriteString(" " + words.Quote(image))
		}
	}
	return interpreter + "program=(" + realhost.Program + " agent crictl)\nimages=(" + images.String() + ")\n" + crictlScript
}
