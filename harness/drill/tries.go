package drill

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// inapplicable reports whether a promise is about TLS or a backup job that the cluster does not have before the strike.
func (p *plan) inapplicable(c harness.Check) bool {
	s, secured := p.scenario, func(m layout.Member) bool { return strings.Contains(m.ClientURL+m.PeerURL, "https:") }
	tls := s.Given.TLS != (harness.TLSFiles{}) || p.layout != nil && slices.ContainsFunc(p.layout.Members, secured)
	if c == (check.CertificatesValid{}) && p.layout != nil {
		return !strings.HasPrefix(p.layout.Members[0].ClientURL, "https:")
	}
	return c == check.CredentialsRequired{} && (!tls || s.AtBirth) || c == check.BackupJobWorks{} && (s.Backups.Every == 0 || s.Backups.Dies > 0)
}

// tryMembers tries the ports of the members that answered, and adds the quota to a view that lacks it, as with etcd 3.5.
func (d *drill) tryMembers(ctx context.Context, hosts []harness.Host, views []harness.MemberView) (ports []harness.PortTry) {
	for i, h := range hosts {
		config, known := site.ConfigOn(ctx, h)
		if !known || views[i].Error != "" {
			continue
		}
		quota, _ := strconv.ParseInt(config.Get("quota-backend-bytes"), 0, 64)
		views[i].Quota = cmp.Or(views[i].Quota, quota, harness.QuotaDefault)
		if from, ok := h.(site.Dialer); ok && d.judges(check.CredentialsRequired{}) {
			ports = append(ports, site.TryPorts(ctx, h.Name(), from, config)...)
		}
	}
	return ports
}
