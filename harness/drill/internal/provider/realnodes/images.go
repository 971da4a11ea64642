package realnodes

import (
	"bytes"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/podimage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// makeImages returns an archive of the images that the manifests name, and of those that kubeadm would name or pull.
func (p *Provider) makeImages(ctx context.Context, h harness.Host) ([]byte, error) {
	list, err := run(ctx, h, "kubeadm config images list --config "+configPath)
	if err != nil {
		return nil, err
	}
	byName := map[string]podimage.Image{}
	for _, name := range append(strings.Fields(list), podimage.Pause) {
		switch program, _, _ := strings.Cut(path.Base(name), ":"); {
		case program == "pause":
			byName[name] = podimage.OfPause(name)
		case program == "etcd":
			byName[name] = podimage.OfEtcd(name)
		case slices.Contains(layout.Components, program):
			byName[name] = podimage.OfComponent(name, program)
		default:
			byName[name] = podimage.Empty(name)
		}
	}
	for _, m := range p.layout.Members {
		byName[m.Image] = podimage.OfEtcd(m.Image)
		for program, name := range m.Components {
			byName[name] = podimage.OfComponent(name, program)
		}
	}
	return podimage.Archive(slices.Collect(maps.Values(byName)))
}

func importImages(ctx context.Context, h harness.Host, archive []byte) error {
	const file = realhost.RunDir + "/images.tar"
	if err := h.Upload(ctx, file, 0o600, bytes.NewReader(archive)); err != nil {
		return err
	}
	_, err := run(ctx, h, "systemctl start containerd && ctr --namespace k8s.io images import "+file)
	return err
}
