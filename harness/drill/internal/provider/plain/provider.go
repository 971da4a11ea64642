package plain

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// Provider implements site.Provider for hosts that run only the agent and etcd.
type Provider struct {
	site *site.Site

	mu      sync.Mutex
	release []func() error // releases the ports that AfterMove has reserved
}

// New returns the provider of a site.
func New(s *site.Site) site.Provider { return &Provider{site: s} }

// Inherit does nothing, because the site has all facts about these hosts.
func (*Provider) Inherit(site.Provider) {}

// Close releases the reserved ports.
func (p *Provider) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, release := range p.release {
		_ = release() // nothing uses the port any more
	}
}

// Member returns the same description for every host.
func (p *Provider) Member(string) site.Member {
	files := p.site.Cluster.Given.TLS
	return site.Member{
		ManifestDir: path.Dir(harness.ManifestPath), StopCommand: "its manifest is moved to /root",
		DataDir: harness.DataDir, TLS: files, Clients: []harness.TLSFiles{files},
	}
}

// URLs returns etcd's usual ports at the host's address.
func (p *Provider) URLs(h harness.Host) (peer, client string) {
	host := p.site.Cluster.Given.TLS.Scheme() + "://" + h.PeerAddress()
	return fmt.Sprintf("%s:%d", host, harness.PeerPort), fmt.Sprintf("%s:%d", host, harness.ClientPort)
}

// InitialFlags returns the usual flags, changed by those of the scenario and the user.
func (p *Provider) InitialFlags(name string) []string {
	peer, client := p.site.Hosts.URLs(name)
	among, state := p.site.Cluster.Initial, "new"
	if at := slices.Index(among, name); at >= 0 && p.site.Cluster.Given.Grown {
		among = among[:at+1]
		if at > 0 {
			state = "existing"
		}
	}
	initial := make([]string, 0, len(among))
	for _, h := range among {
		url, _ := p.site.Hosts.URLs(h)
		initial = append(initial, h+"="+url)
	}
	flags := harness.BirthFlags(name, peer, client, strings.Join(initial, ","), state, p.site.Hosts.Token())
	return harness.ChangeFlags(append(flags, p.site.Cluster.Given.TLS.Flags()...), p.site.Cluster.Args...)
}
