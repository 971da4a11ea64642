package plain

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// CreateAuthority makes an authority if the scenario has TLS. A site with a bundle keeps it with the backups, as RKE does,
// so that a restore can issue new certificates.
func (p *Provider) CreateAuthority(ctx context.Context, drillID string) (err error) {
	given, c := p.site.Cluster.Given, p.site.Certificates
	if given.TLS == (harness.TLSFiles{}) {
		return nil
	}
	if c.Authority, err = pki.New("etcd of "+drillID, time.Now()); err != nil {
		return err
	}
	if c.TLS, err = clientConfig(c.Authority, c.CommonName()); err != nil {
		return err
	}
	if given.Auth {
		if c.AppTLS, err = clientConfig(c.Authority, "firedrill"); err != nil {
			return err
		}
	}
	if p.site.Backups.Job.Bundle == "" {
		return nil
	}
	return p.site.Backups.KeepBundle(ctx, c.WriteBundle)
}

func clientConfig(authority *pki.Authority, commonName string) (*tls.Config, error) {
	issued, err := authority.IssueClient(commonName, time.Now())
	if err != nil {
		return nil, err
	}
	return authority.ClientConfig(issued)
}

// FitQuota raises the quota for the preloaded data. If the scenario limits the room, the written bytes count too.
func (p *Provider) FitQuota(preloaded, written int64) {
	if room := p.site.Cluster.Given.Room; room > 0 {
		p.site.Cluster.Args = harness.ChangeFlags([]string{fmt.Sprint("quota-backend-bytes=", 2*preloaded+written+room)}, p.site.Cluster.Args...)
	}
	if flag := harness.RaisedQuota(p.site.Cluster.Args, preloaded); flag != "" {
		p.site.Cluster.Args = append(slices.Clone(p.site.Cluster.Args), flag)
		p.site.Recorder.Say(harness.DrillEvent, "",
			"members are started with --%s: the preloaded data nearly fills or exceeds etcd's default quota of 2 GiB", flag)
	}
}

// Certify issues a host's certificates, if the scenario has TLS.
func (p *Provider) Certify(ctx context.Context, h harness.Host) error {
	c := p.site.Certificates
	if c.Authority == nil {
		return nil
	}
	return c.Issue(ctx, c.Authority, h)
}

// Install changes nothing, because the runtime's hosts are complete.
func (p *Provider) Install(context.Context, harness.Rack) (site.Installation, error) {
	return site.Installation{Etcdutl: "etcdutl", TLS: p.site.Cluster.Given.TLS}, nil
}

// peerPortTimeout is how long a member is waited for, at its first start, until it
// takes its peers' requests, before the next one is started. Each asks the others
// whether there is a cluster already (etcd's bootstrap): where their port is closed
// it goes on at once, and where it is open and nobody answers yet, after 1 s.
const peerPortTimeout = 500 * time.Millisecond

// StartFounders starts one after the other. It leaves out a host that is off or gone because it was struck before.
func (p *Provider) StartFounders(ctx context.Context, founders []string, start func(context.Context, string) error) error {
	var last *record.HostLog
	for _, name := range founders {
		if err := last.AwaitPeerPort(ctx, peerPortTimeout); err != nil {
			return err
		}
		last = nil
		if p.site.Hosts.Named(name) == nil {
			continue
		}
		err := start(ctx, name)
		if errors.Is(err, harness.ErrHostOff) {
			continue
		}
		if err != nil {
			return err
		}
		if last, err = p.site.Recorder.Log(name); err != nil {
			return err
		}
	}
	return nil
}

// FinishBirth does nothing, because no member has such flags.
func (*Provider) FinishBirth(context.Context) error { return nil }

// BeforeStrike does nothing, because the hosts run only etcd.
func (*Provider) BeforeStrike(context.Context) error { return nil }
