package debianhosts

import (
	"crypto/rand"
	"maps"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// chooseAdmins sets the users of a cluster with authentication, and has their passwords masked.
func (p *Provider) chooseAdmins() {
	admins := map[string]string{}
	first := p.layout.Members[0]
	if p.layout.Auth.ByCertificate {
		admins[first.CommonName(realhost.Workstation)] = ""
		for _, m := range p.layout.Hosts() {
			admins[first.CommonName(m.Hostname)] = ""
			for _, c := range m.Certificates {
				admins[c.CommonName] = ""
			}
		}
		delete(admins, "")
	}
	admins[site.Root] = rand.Text() // so that a wrong password gets etcd's usual answer
	maps.Copy(admins, p.layout.Auth.Users())
	admins[site.OwnUser] = rand.Text()
	p.site.Cluster.Admins = admins
	p.site.Cluster.Confined = p.layout.Auth.Confined
	p.maskAdmins()
}

// adoptAuth continues with the authentication that an entrypoint has enabled, even if cluster.yaml does not declare it.
func (p *Provider) adoptAuth() {
	p.site.Recorder.Say(harness.DrillEvent, "", "the %s has enabled authentication", p.setupProgram())
	if p.layout.Auth == nil {
		p.layout.Auth = &layout.Auth{}
		p.site.Cluster.Given.Auth = true
		p.site.Certificates.AppTLS = p.site.Certificates.TLS
		p.chooseAdmins()
	}
	p.site.Cluster.Admins[site.Root] = p.layout.Auth.Passwords[site.Root] // without one, root keeps the entrypoint's password
}

func (p *Provider) maskAdmins() {
	for _, password := range p.site.Cluster.Admins {
		p.site.Recorder.Passwords.Learn("etcdctl --password=" + words.Quote(password))
	}
}

// loginFlag returns the flag by which etcdctl logs in with a client's certificate, or "" if the certificate is enough.
func (p *Provider) loginFlag() string {
	if p.layout.Auth == nil || p.layout.Auth.ByCertificate {
		return ""
	}
	return " --user=" + site.OwnUser + ":" + p.site.Cluster.Admins[site.OwnUser]
}

// recordAssumedLogins records what the drill has chosen about logins that were not observed on the nodes.
func (p *Provider) recordAssumedLogins() {
	if p.layout.Auth == nil {
		return
	}
	if p.layout.Auth.IsAssumed {
		p.site.Recorder.AddAssumption("for the %s method in cluster.yaml, a login by password", layout.UnknownAuth)
	}
	for _, m := range p.layout.Hosts() {
		for _, c := range m.Certificates {
			if c.IsAssumed && c.Cert != "" && c.CommonName == "" && p.site.Certificates.TLS != nil {
				p.site.Recorder.AddAssumption("no common name in %s", c.Cert)
			}
		}
	}
}
