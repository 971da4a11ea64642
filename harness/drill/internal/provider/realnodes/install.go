package realnodes

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// shared holds the keys, images and versions that are prepared on one node and used by all.
type shared struct {
	version string
	etcdTag string            // see etcdTag
	keys    map[string][]byte // the CAs and the service account key, by path
	images  []byte            // an archive
}

// SetUp has kubeadm set a node up. Its kubelet stays dormant until etcd may start.
func (p *Provider) SetUp(ctx context.Context, h harness.Host) error {
	if err := p.share(ctx, h); err != nil {
		return err
	}
	// kubeadm issues these certificates itself, with the drill's etcd CA.
	if _, err := run(ctx, h, "cd "+layout.CertificatesDir+" && rm -f etcd/server.* etcd/peer.* etcd/healthcheck-client.* apiserver-etcd-client.*"); err != nil {
		return err
	}
	phases := []string{"certs all", "kubeconfig all"}
	for _, program := range layout.Components {
		if p.layoutOf(h).Components[program] == "" {
			phases = append(phases, "control-plane "+strings.TrimPrefix(program, "kube-"))
		}
	}
	if err := runPhases(ctx, h, phases...); err != nil {
		return err
	}
	if err := p.installKubeconfig(ctx, h, adminConf); err != nil {
		return err
	}
	if _, err := run(ctx, h, "systemctl enable --no-reload kubelet"); err != nil {
		return err
	}
	return runPhases(ctx, h, "kubelet-start")
}

// SetUpEmpty leaves a node as it is before kubeadm join: it has the programs and the images, but no manifests, keys or kubeconfigs.
func (p *Provider) SetUpEmpty(ctx context.Context, h harness.Host) error {
	s, err := p.makeShared(ctx, h)
	if err != nil {
		return err
	}
	if err := importImages(ctx, h, s.images); err != nil {
		return err
	}
	manifests := words.Quote(p.layoutOf(h).Supervision().ManifestDir())
	_, err = run(ctx, h, "rm -f "+manifests+"/* "+realhost.DormantPath+" && systemctl enable --no-reload kubelet")
	return err
}

// share gives a node kubeadm's configuration, the shared keys and the images.
func (p *Provider) share(ctx context.Context, h harness.Host) error {
	s, err := p.makeShared(ctx, h)
	if err != nil {
		return err
	}
	for file, content := range s.keys {
		mode := fs.FileMode(0o600)
		if path.Ext(file) == ".crt" {
			mode = 0o644
		}
		if err := h.Upload(ctx, file, mode, bytes.NewReader(content)); err != nil {
			return err
		}
	}
	if err := p.writeConfig(ctx, h, s); err != nil {
		return err
	}
	return importImages(ctx, h, s.images)
}

// makeShared returns the shared keys and images. The first call creates them on h.
func (p *Provider) makeShared(ctx context.Context, h harness.Host) (_ *shared, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shared != nil {
		return p.shared, nil
	}
	s := &shared{keys: map[string][]byte{}}
	if s.version, err = run(ctx, h, "kubeadm version --output short"); err != nil {
		return nil, err
	}
	etcdVersion, err := run(ctx, h, realhost.PrintEtcdVersion)
	if err != nil {
		return nil, err
	}
	s.etcdTag = etcdTag(etcdVersion)
	if err := p.writeConfig(ctx, h, s); err != nil {
		return nil, err
	}
	if err := runPhases(ctx, h, "certs ca", "certs front-proxy-ca"); err != nil {
		return nil, hint.Add(err, "the nodes require Kubernetes 1.31 or later, got %s", s.version)
	}
	if _, err := run(ctx, h, "kubeadm init phase certs sa"); err != nil {
		return nil, err
	}
	for _, name := range []string{"ca.crt", "ca.key", "front-proxy-ca.crt", "front-proxy-ca.key", "sa.key", "sa.pub"} {
		file := path.Join(layout.CertificatesDir, name)
		if s.keys[file], err = download(ctx, h, file); err != nil {
			return nil, err
		}
	}
	if s.images, err = p.makeImages(ctx, h); err != nil {
		return nil, err
	}
	p.shared = s
	return s, nil
}

// installKubeconfig makes a file of a machine the default kubeconfig of root and of the ssh user.
func (p *Provider) installKubeconfig(ctx context.Context, h harness.Host, file string) error {
	_, err := run(ctx, h, fmt.Sprintf(`for user in root %s; do
		dir=$(getent passwd "$user" | cut -d: -f6)/.kube
		install -d -o "$user" "$dir" && install -o "$user" -m 600 %s "$dir/config" || exit
	done`, words.Quote(p.layout.SSHUser), file))
	return err
}

// Journal returns the kubelet's last errors about etcd's Pod, or else its last lines.
func (p *Provider) Journal(ctx context.Context, h harness.Host, lines int) string {
	const journal = "journalctl --output=cat --lines=500 --unit=kubelet"
	text, _ := run(ctx, h, fmt.Sprintf("{ %s | grep 'Error syncing pod.*etcd' || %[1]s; } | tail -n %d", journal, lines))
	return text
}
