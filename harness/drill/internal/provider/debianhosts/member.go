package debianhosts

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// layoutOf returns the layout of a host, or the zero value for any other name.
func (p *Provider) layoutOf(host string) layout.Member {
	for _, m := range p.layout.Hosts() {
		if m.Host == host {
			return m
		}
	}
	return layout.Member{}
}

// Member describes a member by the files of its host.
func (p *Provider) Member(host string) site.Member {
	m := p.layoutOf(host)
	supervision := m.Supervision()
	units := supervision.Units()
	for _, s := range m.Services {
		units = append(units, s.Unit)
	}
	return site.Member{
		Name: m.Name, Names: namesOf(m, p.site.Hosts.Named(host)), UnpublishedURL: p.unpublishedURL(m),
		Unit: m.Unit, Container: m.Container, ManifestDir: supervision.ManifestDir(), StopCommand: supervision.StopCommand(),
		Units: append(units, m.StandIns...), Birth: m.Birth, SharesHost: true,
		FaultableDisk: m.FaultableDisk(), LogIsMountPoint: m.LogIsMountPoint(),
		DataDir: m.DataDir, Owner: cmp.Or(m.User, "root") + ":" + m.Group, TLS: m.TLS, Clients: m.Clients, Operator: p.layout.Operator,
	}
}

// namesOf returns a host's names and address, the hostname first.
func namesOf(m layout.Member, h harness.Host) []string {
	if h == nil {
		return m.Names()
	}
	return append(m.Names(), h.PeerAddress())
}

// URLs returns the URLs at which the drill reaches a host's etcd.
func (p *Provider) URLs(h harness.Host) (peer, client string) {
	m := p.currentLayout(h)
	return m.PeerURL, m.DialURL()
}

// currentLayout returns the layout of a host, with its present address in the URLs.
func (p *Provider) currentLayout(h harness.Host) layout.Member {
	m := p.layoutOf(h.Name())
	if address, err := netip.ParseAddr(h.PeerAddress()); err == nil {
		return m.At(address)
	}
	return m
}

// unpublishedURL returns site.Member.UnpublishedURL.
func (p *Provider) unpublishedURL(m layout.Member) string {
	if m.DialURL() == m.ClientURL {
		return ""
	}
	if h := p.site.Hosts.Named(m.Host); h != nil {
		return p.currentLayout(h).ClientURL
	}
	return m.ClientURL
}

// InitialFlags returns the settings with which a host's etcd bootstraps the cluster.
func (p *Provider) InitialFlags(host string) []string {
	m := p.layoutOf(host)
	defaults := []string{"initial-advertise-peer-urls=" + m.PeerURL, "initial-cluster=" + m.Name + "=" + m.PeerURL, "initial-cluster-token=etcd-cluster"}
	return harness.ChangeFlags(defaults, slices.Concat(m.Flags, m.Birth, []string{"name=" + m.Name, "data-dir=" + m.DataDir})...)
}

// SettingsFile returns the last file that has settings of a host's etcd.
func (p *Provider) SettingsFile(host string) string {
	m := p.layoutOf(host)
	last := harness.ManifestPath
	for _, f := range m.Files {
		if len(m.Sources) > 0 && f.From == m.Sources[len(m.Sources)-1] {
			last = f.Path
		}
	}
	return last
}

// hasKubeletStandIn reports whether a host has a stub kubelet unit in addition to etcd's unit. The other stub units are not
// checked, because a real kubelet's unit may start its container runtime.
func (p *Provider) hasKubeletStandIn(host string) bool {
	return slices.Contains(p.layoutOf(host).StandIns, layout.KubeletUnit)
}
