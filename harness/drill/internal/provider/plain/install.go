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

// CreateAuthority creates a CA if the scenario uses TLS. If the backup job has a certificate bundle, the CA is stored with the
// backups, as RKE does, so that a restore can issue new certificates.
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

// FitQuota raises etcd's quota to fit the preloaded data. If the scenario limits the free quota (Room), the written bytes count
// too.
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

// peerPortTimeout is how long to wait for a new member to serve peer requests before starting the next member. During
// bootstrap, etcd asks its peers whether a cluster already exists. A closed port fails at once, but an open port that does not
// respond yet costs 1 s.
const peerPortTimeout = 500 * time.Millisecond

// StartFounders starts the initial members one at a time. It skips hosts that an earlier fault has powered off or destroyed.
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

// FinishBirth does nothing, because no member has flags that apply only to the bootstrap.
func (*Provider) FinishBirth(context.Context) error { return nil }

// BeforeStrike does nothing, because the hosts run only etcd.
func (*Provider) BeforeStrike(context.Context) error { return nil }

// Listen does nothing, because these hosts send no reports.
func (*Provider) Listen(context.Context, harness.Host) {}

// RunEntrypoints does nothing, because these hosts start etcd directly.
func (*Provider) RunEntrypoints(context.Context, func(context.Context, string) error) (*site.FirstStart, error) {
	return nil, nil
}
