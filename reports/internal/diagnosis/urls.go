package diagnosis

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// peerURLs returns the peer URLs in the member list. If no member responds, it returns those that a running etcd tries to reach.
func (d *drill) peerURLs() (urls []string) {
	for _, m := range d.members() {
		urls = append(urls, m.PeerURLs...)
	}
	for _, p := range d.Peerings {
		if d.members() == nil && d.runs(p.Host) {
			urls = append(urls, p.URLs...)
		}
	}
	return urls
}

// strayPeerURL returns a member's peer URL that leads to no host, or "".
func (d *drill) strayPeerURL() string {
	for _, at := range d.peerURLs() {
		if d.Site != nil && d.hostAt(at) == "" && (d.formerHost(at) != "" || !d.listedBefore(at)) {
			return at
		}
	}
	return ""
}

func (d *drill) listedBefore(peerURL string) bool {
	return len(d.Before) > 0 && slices.ContainsFunc(d.Before[0].Members, func(m harness.Member) bool { return slices.Contains(m.PeerURLs, peerURL) })
}

// formerHost returns the host whose old address is in one of the URLs, or "".
func (d *drill) formerHost(urls string) string {
	for _, h := range d.Site {
		if h.FormerAddress != "" && strings.Contains(urls, "//"+h.FormerAddress+":") {
			return h.Host
		}
	}
	return ""
}

func peerURLWrong(d *drill) *mistake {
	stray := d.strayPeerURL()
	if stray == "" {
		return nil
	}
	e := last(d.Effects, func(e harness.StepEffect) bool {
		return e.Object == harness.ObjectMember && strings.Contains(e.After, stray)
	})
	m := &mistake{
		fmt.Sprintf("A member is listed with the peer URL %s, at which no peer can reach it.", stray),
		"Set --peer-urls to the scheme, address and port of the member's initial-advertise-peer-urls.", d.lineOf(e),
	}
	if h := d.ownerOf(stray); h != nil {
		m.text = fmt.Sprintf("The member of %s was given the peer URL %s instead of %s, so no peer can reach it.", h.Host, stray, h.PeerURL)
	}
	if host := d.formerHost(stray); host != "" {
		m.text = fmt.Sprintf("The member list still has the old address of %s, %s: etcd keeps peer URLs in its data, not in its settings.", host, stray)
		m.remedy = "Force a new cluster from one member and then update its peer URL, or restore a backup with the new URLs."
		if d.hasQuorum() {
			m.remedy = updateMember
			m = d.unlessTried(m, lastOf(d.lines, all(runs("member update"), failed)))
		}
	}
	if restored := d.hosts(d.restored); e == nil && restored != nil {
		m.remedy = "Restore with the members' current peer URLs in --initial-cluster and --initial-advertise-peer-urls."
		m.line = d.restoreFor(restored[0])
	}
	if strings.Contains(stray, "//workstation:") {
		m.text = fmt.Sprintf("A member got the peer URL %s, because the host's name was expanded on the workstation, before ssh ran.", stray)
		m.remedy = "Expand the name on the host: put the remote command in single quotes, or begin its here-document with <<'EOF'."
	}
	return m
}

// ownerOf returns the host for which a wrong peer URL was meant, by its member's name or by the name in the URL; or nil.
func (d *drill) ownerOf(peerURL string) *harness.SiteHost {
	member := cmp.Or(lists.Find(d.members(), func(m harness.Member) bool { return slices.Contains(m.PeerURLs, peerURL) }), &harness.Member{})
	at, err := url.Parse(peerURL)
	return lists.Find(d.Site, func(h harness.SiteHost) bool {
		return member.Name == cmp.Or(h.Member, h.Host) || (member.Name == "" && err == nil && d.hostNamed(at.Hostname()) == h.Host)
	})
}

func oldAddressLeft(d *drill) *mistake {
	for _, host := range d.Hosts {
		if !d.Procedure.Completed && d.lastStart(host, asked) == nil {
			continue // the recovery did not get to it
		}
		for _, given := range slices.Concat(d.Settings.After.Members[host], d.Settings.Restarted.Members[host]) {
			if name, urls, _ := strings.Cut(given, "="); strings.HasSuffix(name, "-urls") && d.formerHost(urls) != "" {
				return &mistake{
					fmt.Sprintf("etcd on %s was last started with the old address in %s: %s", host, name, quote(urls)),
					"Replace the address in every listen and advertise URL, and restart etcd.",
					cmp.Or(d.setter(host, name), d.lineOf(d.effect(host, harness.ObjectConfiguration, harness.ChangeModified))),
				}
			}
		}
	}
	return nil
}

func clientURLWrong(d *drill) *mistake {
	for _, host := range d.Hosts {
		member := d.memberOn(host)
		if member == nil {
			continue
		}
		for _, at := range member.ClientURLs {
			if d.hostBehind(at, func(h harness.SiteHost) string { return h.ClientURL }) == host || d.advertisedBefore(member.Name, at) {
				continue
			}
			return &mistake{
				fmt.Sprintf("The member on %s advertises the client URL %s, at which clients cannot reach it.", host, at),
				"Set advertise-client-urls to the member's own address, and restart etcd.", d.setter(host, "advertise-client-urls"),
			}
		}
	}
	return nil
}

func (d *drill) advertisedBefore(member, clientURL string) bool {
	return len(d.Before) > 0 && slices.ContainsFunc(d.Before[0].Members, func(m harness.Member) bool {
		return m.Name == member && slices.Contains(m.ClientURLs, clientURL)
	})
}

// endpointsMissing detects a healthy cluster whose clients have too few endpoints. It does not apply in system containers,
// where clients discover the members themselves.
func endpointsMissing(d *drill) *mistake {
	known := d.Procedure.Announced
	if d.Cluster != "" || !d.allServe() || len(known) >= len(d.Hosts) {
		return nil
	}
	m := &mistake{remedy: "Run firedrill announce to give clients the endpoints of all members.", line: lastOf(d.lines, runs("announce"))}
	atOldAddress := func(h harness.SiteHost) bool {
		return d.serves(h.Host) && slices.Contains(d.BornHosts, h.Host) && h.FormerAddress == ""
	}
	switch {
	case len(known) == 1 && d.violated("survives-one-member-loss") != nil:
		m.text = fmt.Sprintf("Clients were given only the endpoint of %s, so they lose service whenever that host is down.", known[0])
	case len(known) == 0 && d.Site != nil && !slices.ContainsFunc(d.Site, atOldAddress):
		m.text = "Every member has a new address, but clients were not updated and still use the old addresses."
	default:
		return nil
	}
	return m
}
