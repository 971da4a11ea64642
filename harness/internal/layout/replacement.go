package layout

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

func isReplacement(text string) bool { return harness.Replacement(text).Validate() == nil }

// setReplacement sets the kind of replacement, and Container.EmptyReplacement of every member that has a container. A booted
// machine has started etcd, so it always has the containers.
func (c *Cluster) setReplacement(kind harness.Replacement) {
	c.Replacement = kind
	lacksContainers := c.given.ReplacementContainers != nil && !*c.given.ReplacementContainers
	for _, m := range c.Members {
		if m.Container != nil {
			m.Container.EmptyReplacement = kind == harness.ReplacementEmpty || (lacksContainers && kind != harness.ReplacementBooted)
		}
	}
}

// ChosenReplacement returns the replacement as cluster.yaml names it, or "" for the default.
func (c *Cluster) ChosenReplacement() harness.Replacement {
	if kind := harness.Replacement(c.given.Replacement); kind != harness.ReplacementPrepared {
		return kind
	}
	return ""
}

// Lose says which hosts a disaster destroys, and what becomes of them. If kind is "", cluster.yaml decides.
func (c *Cluster) Lose(hosts []string, kind harness.Replacement) error {
	c.Lost = hosts
	if kind != "" {
		c.setReplacement(kind)
	}
	if c.Replacement != harness.ReplacementNew {
		return nil
	}

	for _, host := range hosts {
		lost := c.Members[slices.IndexFunc(c.Members, func(m Member) bool { return m.Host == host })]
		machine, err := c.newMachineFor(lost)
		if err != nil {
			return err
		}
		c.NewMachines = append(c.NewMachines, machine)
	}
	return nil
}

// Successor returns the name of the machine that replaces host. That is host itself, unless the replacement has a new name. If
// host stays away, Successor returns "".
func (c *Cluster) Successor(host string) string {
	at := slices.Index(c.Lost, host)
	switch {
	case at >= 0 && c.Replacement == harness.ReplacementNone:
		return ""
	case at >= 0 && c.Replacement == harness.ReplacementNew:
		return c.NewMachines[at].Host
	}
	return host
}

// Predecessor returns the lost host that a new machine replaces. If host is not a new machine, Predecessor returns host.
func (c *Cluster) Predecessor(host string) string {
	if at := slices.IndexFunc(c.NewMachines, func(m Member) bool { return m.Host == host }); at >= 0 {
		return c.Lost[at]
	}
	return host
}

// HostsAfterLoss returns the drill's names of MembersAfterLoss.
func (c *Cluster) HostsAfterLoss() (hosts []string) {
	for _, m := range c.MembersAfterLoss() {
		hosts = append(hosts, m.Host)
	}
	return hosts
}

// MembersAfterLoss returns the hosts on which a recovery can run etcd: the members that are left, and their replacements.
func (c *Cluster) MembersAfterLoss() []Member {
	left := slices.DeleteFunc(slices.Clone(c.Members), func(m Member) bool { return c.Successor(m.Host) != m.Host })
	return append(left, c.NewMachines...)
}

// ComesBackEmpty reports whether a host is lost, and its replacement has no configuration.
func (c *Cluster) ComesBackEmpty(host string) bool {
	return c.Replacement == harness.ReplacementEmpty && slices.Contains(c.Lost, host)
}

// ConfigurationFiles returns the paths of the files that an empty replacement lacks: etcd's static Pod or Compose file, and each
// file that has one of etcd's settings. A unit or a script without settings counts as software.
func (m Member) ConfigurationFiles() (paths []string) {
	for _, f := range m.Files {
		hasSetting := slices.ContainsFunc(m.Settings, func(s Setting) bool { return strings.HasPrefix(s.Place, f.From+":") })
		isComposeFile := m.Container != nil && m.Container.Compose != nil && f.Path == m.Container.Source
		if hasSetting || isComposeFile || f.Path == m.Manifest {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

// CertificateFiles returns the paths of the certificates and keys without which etcd does not start.
func (m Member) CertificateFiles() []string {
	paths := []string{m.TLS.CA, m.TLS.Cert, m.TLS.Key, m.TLS.PeerCert, m.TLS.PeerKey}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(name string) bool { return name == "" })
}

// IsWithheld reports whether the user has asked for a host without a file, so that the file's absence is a part of the disaster.
func (c *Cluster) IsWithheld(host, file string) bool {
	at := slices.IndexFunc(c.Members, func(m Member) bool { return m.Host == host })
	if at < 0 || !c.ComesBackEmpty(host) {
		return false
	}

	m := c.Members[at]
	isNextTo := func(certificate string) bool { return path.Dir(certificate) == path.Dir(file) }
	return slices.Contains(c.LostFiles(m), file) || slices.ContainsFunc(m.CertificateFiles(), isNextTo)
}
