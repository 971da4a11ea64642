package clusterimport

import (
	"bytes"
	"cmp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

const settingsFile = "cluster.yaml"

// importMark begins the cluster.yaml of an import, in every release.
const importMark = "# `firedrill cluster import` wrote this file."

// settings has the keys of cluster.yaml that an import writes.
type settings struct {
	SSHUser   string               `yaml:"ssh-user"`
	SSHPort   int                  `yaml:"ssh-port,omitempty"`
	Version   string               `yaml:"etcd-version,omitempty"`
	Size      string               `yaml:"database-size,omitempty"`
	Backup    string               `yaml:"backup,omitempty"`
	Unit      string               `yaml:"unit,omitempty"`
	Manifest  string               `yaml:"manifest,omitempty"`
	Auth      string               `yaml:"auth,omitempty"`
	Passwords map[string]string    `yaml:"passwords,omitempty"`
	Operator  layout.ClientFiles   `yaml:"operator-certificate,omitempty"`
	Clients   []layout.ClientFiles `yaml:"client-certificates,omitempty"`
	System    system               `yaml:"system,omitempty"`
	Hosts     map[string]host      `yaml:"hosts"`

	Applications map[string]application `yaml:"applications,omitempty"`
}

type host struct {
	Address     string       `yaml:"address,omitempty"`
	Aliases     []string     `yaml:"aliases,omitempty,flow"`
	SSHHost     string       `yaml:"ssh-host,omitempty"`
	Login       layout.Login `yaml:"ssh-login,omitempty,flow"`
	DockerStart string       `yaml:"docker-start,omitempty"`
	Etcd        *bool        `yaml:"etcd,omitempty"`
	Units       []string     `yaml:"units,omitempty,flow"`
	System      system       `yaml:"system,omitempty"`

	Operator     layout.ClientFiles   `yaml:"operator-certificate,omitempty"`
	Certificates []layout.Certificate `yaml:"certificates,omitempty"`
	Readable     []string             `yaml:"readable,omitempty,flow"`
}

// settingsOf returns cluster.yaml. members are the nodes with etcd.
func settingsOf(nodes, members []*node, patronis []layout.Patroni, backup string) ([]byte, error) {
	etcd := common(members, "etcd's unit or Pod", func(n *node) supervised { return supervised{unit: n.etcd.unit, manifest: n.etcd.manifest} })
	s := settings{
		SSHUser: common(nodes, "the ssh user", func(n *node) string { return n.user }),
		SSHPort: common(nodes, "the ssh port", func(n *node) int { return n.port }),
		Version: common(members, "the version of etcd", func(n *node) string { return n.version }),
		Backup:  backup, Unit: etcd.unit, Manifest: etcd.manifest, Clients: clients(members), Hosts: map[string]host{},
	}
	s.Auth = commonAuth(members)
	if s.Auth != "" {
		s.Passwords = passwords(nodes)
	} else if slices.ContainsFunc(members, func(n *node) bool { return n.knowsAuth }) {
		s.Auth = layout.NoAuth
	}
	s.Size = databaseSize(members)
	s.System = commonSystem(nodes)
	for _, n := range nodes {
		s.Hosts[n.hostname] = n.entry(nodes)
	}
	s.shareOperator(members)
	s.Applications = map[string]application{}
	for _, p := range patronis {
		s.Applications[applicationName(p, sortedKeys(s.Applications))] = applicationOf(p, nodes)
	}
	text := bytes.NewBufferString(importMark + " It contains settings that cannot be derived from the nodes' files.\n")
	encoder := yaml.NewEncoder(text)
	encoder.SetIndent(2)
	err := encoder.Encode(s)
	return text.Bytes(), err
}

// common returns the first non-zero value of a setting among the nodes. It adds a note to each node that has a different value.
func common[T comparable](nodes []*node, noun string, of func(*node) T) (first T) {
	var unknown T
	for _, n := range nodes {
		first = cmp.Or(first, of(n))
		if of(n) != first && of(n) != unknown {
			n.note("%s is %v here, but %s has %v for all nodes", noun, of(n), settingsFile, first)
		}
	}
	return first
}

// entry returns the node's entry under "hosts". It omits names and addresses that several nodes share, as happens behind NAT.
func (n *node) entry(nodes []*node) (h host) {
	isShared := func(name string) bool { return n.sharesName(name, nodes) }
	if !n.hasEtcd() {
		h.Etcd = new(false)
	}
	h.DockerStart = n.etcd.dockerStart
	h.Units = n.patroniUnits()
	h.System = n.system
	h.Certificates = n.certificates
	h.Readable = n.readableFiles
	h.Aliases = slices.DeleteFunc(slices.Clone(n.aliases), isShared)
	switch inURLs := n.member.Address; {
	case n.address == "", isShared(n.address):
	case !inURLs.IsValid():
		h.Address = n.address
	case inURLs.String() != n.address:
		n.note("ssh connected to this host at %s, but in a drill the host has only etcd's address %s", n.address, inURLs)
	}

	h.Login = n.login
	knownInDrill := append([]string{h.Address, n.member.Address.String()}, h.Aliases...)
	if slices.Contains(knownInDrill, n.sshHost) {
		h.SSHHost = n.sshHost
	} else if n.sshHost != n.hostname {
		n.note("a drill cannot reach this host as %s, so starter runbooks use its host name; define that name in ~/.ssh/config", n.sshHost)
		if int(h.Login.Port) != n.port {
			h.Login.Port = 0 // a forwarded port is valid only at the gateway
		}
	}
	return h
}

// sharesName reports whether another node has this name or address too.
func (n *node) sharesName(name string, nodes []*node) bool {
	return slices.ContainsFunc(nodes, func(other *node) bool {
		return other != n && (name == other.hostname || name == other.address || slices.Contains(other.aliases, name))
	})
}
