package layout

import (
	"net/netip"
	"slices"
	"strings"
)

// ShortNames has the drill's name of each host, by the first labels of the names that the user has given it. A label that
// several hosts share has the value "".
type ShortNames map[string]string

// ShortNames returns the names that resolve under any domain.
func (c *Cluster) ShortNames() ShortNames {
	names := ShortNames{}
	for _, m := range c.Hosts() {
		for _, name := range slices.Concat([]string{m.Hostname}, m.Aliases) {
			label := firstLabel(name)
			if other, isTaken := names[label]; isTaken && other != m.Host {
				names[label] = ""
			} else if label != "" {
				names[label] = m.Host
			}
		}
	}
	return names
}

// Host returns the host that has a name if its domain is ignored, or "".
func (s ShortNames) Host(name string) string { return s[firstLabel(name)] }

// firstLabel returns "" for anything but a host name.
func firstLabel(name string) string {
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	if _, err := netip.ParseAddr(name); err == nil || !hostName.MatchString(name) {
		return ""
	}
	label, _, _ := strings.Cut(name, ".")
	return label
}

// HostReachedBy is like HostNamed, but also accepts a host's name under another domain.
func (c *Cluster) HostReachedBy(names ...string) string {
	if host := c.HostNamed(names...); host != "" {
		return host
	}
	for _, name := range names {
		if host := c.ShortNames().Host(name); host != "" && !c.Serves(name) {
			return host
		}
	}
	return ""
}
