package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// resolveMembers returns the drill's names of the expected members, or nil if the check has these already.
func (p *plan) resolveMembers(c check.MembersAre) (hosts []string, _ error) {
	if acceptsEveryone(c) || strings.Contains(c.Who.String(), "(") { // only a plain list can come from the user
		return nil, nil
	}

	names := strings.Split(c.Who.String(), ",")
	for _, name := range names {
		host := p.hostNamed(name)
		if p.layout == nil && !harness.ValidHostName(host) {
			return nil, fmt.Errorf("invalid expected member %q: a host name must consist of lower-case letters, digits and -", name)
		}
		if !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	if slices.Equal(hosts, names) {
		return nil, nil
	}
	return hosts, nil
}

// hostNamed returns the drill's name for a host of the user's cluster. It returns any other name as it is.
func (p *plan) hostNamed(name string) string {
	if p.layout == nil {
		return name
	}
	return cmp.Or(p.layout.HostReachedBy(name), name)
}

// hostnames returns the user's names of hosts, as the value of a flag.
func (p *plan) hostnames(hosts []string) string {
	names := slices.Clone(hosts)
	if p.layout != nil {
		for _, m := range p.layout.Hosts() {
			if at := slices.Index(hosts, m.Host); at >= 0 {
				names[at] = m.Hostname
			}
		}
	}
	return strings.Join(names, ",")
}
