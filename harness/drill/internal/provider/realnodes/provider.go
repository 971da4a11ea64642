package realnodes

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/kubeobserve"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Provider implements debianhosts.Nodes.
type Provider struct {
	site   *site.Site
	layout *layout.Cluster
	token  *kubeobserve.Token // a service account's token from before the disaster, or nil

	mu     sync.Mutex
	shared *shared // nil before the first node is set up
}

// New returns the provider of a site's Kubernetes nodes.
func New(s *site.Site, cluster *layout.Cluster) *Provider {
	return &Provider{site: s, layout: cluster}
}

// Inherit takes over the keys and images of the nodes that an earlier drill has set up.
func (p *Provider) Inherit(former *Provider) { p.shared = former.shared }

func (p *Provider) layoutOf(h harness.Host) layout.Member {
	hosts := p.layout.Hosts()
	return hosts[slices.IndexFunc(hosts, func(m layout.Member) bool { return m.Host == h.Name() })]
}

// nodeName returns the name under which a host's kubelet registers.
func (p *Provider) nodeName(h harness.Host) string { return strings.ToLower(p.layoutOf(h).Hostname) }

// run runs a command on a host, and returns its output.
func run(ctx context.Context, h harness.Host, command string) (string, error) {
	out, err := h.Run(ctx, command)
	if err == nil && out.ExitCode != 0 {
		said, _, _ := strings.Cut(out.Stderr, "To see the stack trace")
		err = fmt.Errorf("%q on %s exited with status %d: %s", command, h.Name(), out.ExitCode, words.LastLine(said))
	}
	return strings.TrimSpace(out.Stdout), err
}

func download(ctx context.Context, h harness.Host, file string) ([]byte, error) {
	var content bytes.Buffer
	err := h.Download(ctx, file, &content)
	return content.Bytes(), err
}

// dialAPIServer returns a function that connects to the API server's port of a machine.
func dialAPIServer(h harness.Host) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		return h.Dial(ctx, net.JoinHostPort(h.PeerAddress(), layout.APIServerPort))
	}
}
