//go:build linux

package kubelet

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// reportUnimitated records an event for each part of the applied manifests that a real kubelet would act on but the simulation
// ignores. Each part is reported once.
func (k *Kubelet) reportUnimitated() {
	for _, f := range k.unreported {
		for _, part := range staticpod.Unimitated(f.text, readFile) {
			part.File = k.config.ManifestDir + "/" + f.name
			if !slices.Contains(k.reported, part) {
				k.reported = append(k.reported, part)
				k.History.Record(nil, &harness.HostEvent{Kind: harness.ManifestUnimitated, Text: part.Name, Part: &part})
			}
		}
	}
	k.unreported = nil
}
