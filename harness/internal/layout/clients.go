package layout

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// ClientFiles are the paths of a client's certificate in cluster.yaml. %H is the host name.
type ClientFiles struct {
	CA        string `yaml:"ca,omitempty"`
	Cert, Key string
}

// On returns the paths on a host.
func (f ClientFiles) On(hostname string) harness.TLSFiles {
	named := strings.NewReplacer("%H", hostname).Replace
	return harness.TLSFiles{CA: named(f.CA), ClientCert: named(f.Cert), ClientKey: named(f.Key)}
}

// Certificate is the client certificate of an application or a job on one host. The drill issues one that etcd treats in the
// same way. Cert and Key are empty for a client that only verifies the server.
type Certificate struct {
	CA         string `yaml:"ca,omitempty"`
	Cert, Key  string
	CommonName string `yaml:"common-name"`
	Refused    bool   `yaml:"refused,omitempty"` // etcd ends the TLS handshake
	Private    bool   `yaml:"private,omitempty"` // only root, etcd's user and the backup job's user may read the key
	Owner      string `yaml:"owner,omitempty"`   // like Private, but with this user in the place of the job's
	IsAssumed  bool   `yaml:"-"`                 // cluster.yaml does not describe it
}

// PatroniCA is where a drill puts its CA for a Patroni that TrustsSystemCAs.
const PatroniCA = "/etc/ssl/firedrill-patroni/ca.crt"

// TrustsSystemCAs reports whether Patroni verifies etcd's certificate without cacert.
func (p PatroniNode) TrustsSystemCAs() bool {
	return p.TLS.CA == "" && strings.HasPrefix(cmp.Or(p.Endpoints...), "https:")
}

// Files returns the certificate's paths.
func (c Certificate) Files() harness.TLSFiles {
	return harness.TLSFiles{CA: c.CA, ClientCert: c.Cert, ClientKey: c.Key}
}

// OwnClient returns etcd's own certificate as a client's. It prefers the peer certificate, which unlike a server certificate
// must be valid for client authentication.
func (m Member) OwnClient() harness.TLSFiles {
	if m.trustsPeers() {
		return harness.TLSFiles{CA: m.TLS.CA, ClientCert: m.TLS.PeerCert, ClientKey: m.TLS.PeerKey}
	}
	return harness.TLSFiles{CA: m.TLS.CA, ClientCert: m.TLS.Cert, ClientKey: m.TLS.Key}
}

// trustsPeers reports whether the client port accepts the peer certificate.
func (m Member) trustsPeers() bool {
	return m.TLS.PeerCert != "" && slices.Contains(m.Flags, "peer-trusted-ca-file="+m.TLS.CA)
}

// IsEtcdKey reports whether etcd itself uses a key.
func (m Member) IsEtcdKey(name string) bool {
	return slices.ContainsFunc(m.Flags, func(flag string) bool { return strings.HasSuffix(flag, "key-file="+name) })
}

// ToolClients returns Clients without the certificates of applications.
func (m Member) ToolClients() []harness.TLSFiles {
	return slices.DeleteFunc(slices.Clone(m.Clients), func(c harness.TLSFiles) bool {
		return c.ClientKey != m.OperatorTLS.ClientKey && slices.Contains(m.ApplicationKeys, c.ClientKey)
	})
}

// operatorOn returns the operator-certificate of a member, or the zero value.
func (s settings) operatorOn(m Member) harness.TLSFiles {
	files := cmp.Or(s.Hosts[m.Hostname].Operator, s.Operator).On(m.Hostname)
	if files.ClientCert != "" {
		files.CA = cmp.Or(files.CA, m.TLS.CA)
	}
	return files
}

// assignCertificates decides which client on which host uses which certificate. The hosts need their Files and Services.
func assignCertificates(members, others []*Member, given settings) {
	var used, ofPatroni []ClientFiles // the entries of client-certificates that an application uses, and those that Patroni uses
	for _, m := range slices.Concat(members, others) {
		m.Certificates = slices.Clone(given.Hosts[m.Hostname].Certificates)
		m.Readable = given.Hosts[m.Hostname].Readable
		patronis := m.PatroniNodes()
		for _, p := range patronis {
			m.assumeCertificate(p.TLS, given)
			if p.TrustsSystemCAs() {
				m.assumeCertificate(harness.TLSFiles{CA: PatroniCA}, given)
			}
		}
		isOther := slices.Contains(others, m)
		for _, entry := range given.Clients {
			files := entry.On(m.Hostname)
			isPatronis := slices.ContainsFunc(patronis, func(p PatroniNode) bool { return p.TLS.ClientCert == files.ClientCert })
			if isPatronis {
				ofPatroni = append(ofPatroni, entry)
			}
			if isPatronis || m.servicesMention(files.ClientCert) || (isOther && (m.hasCertificate(files.ClientKey) || m.mentions(files.ClientCert))) {
				used = append(used, entry)
			}
			if isOther && given.Auth != CertificateAuth { // otherwise the host's name is its user
				m.assumeCertificate(files, given)
			}
		}
	}

	for _, m := range members {
		for _, entry := range used {
			m.ApplicationKeys = append(m.ApplicationKeys, entry.On(m.Hostname).ClientKey)
		}
		m.OperatorTLS = cmp.Or(given.operatorOn(*m), m.assumeOperator(given.Auth == CertificateAuth, ofPatroni))
	}
}

func (m Member) hasCertificate(key string) bool {
	return slices.ContainsFunc(m.Certificates, func(c Certificate) bool { return c.Key == key })
}

// mentions reports whether a file in the host's own directory has a path.
func (m Member) mentions(name string) bool {
	return slices.ContainsFunc(m.Files, func(f File) bool { return !f.IsShared() && strings.Contains(f.text(), name) })
}

// servicesMention reports whether the units, scripts or environment files of the host's Services have a path.
func (m Member) servicesMention(name string) bool {
	survey := NewSurvey(m.Hostname, m.Aliases, func(pattern string) []File {
		return slices.DeleteFunc(slices.Clone(m.Files), func(f File) bool { matches, _ := path.Match(pattern, f.Path); return !matches })
	})
	for _, s := range m.Services {
		survey.AddUnit(s.Unit)
		survey.AddEnvironmentFiles(s.Unit)
	}
	return Member{Files: survey.Files()}.mentions(name)
}

// assumeCertificate adds an application's certificate that cluster.yaml does not describe. It has no common name, because with
// authentication etcd's gateway accepts no other (accessController in server/embed/serve.go).
func (m *Member) assumeCertificate(files harness.TLSFiles, given settings) {
	c := Certificate{IsAssumed: true}
	if path.IsAbs(files.CA) {
		c.CA = files.CA
	}
	if key := cmp.Or(files.ClientKey, files.ClientCert); path.IsAbs(files.ClientCert) && path.IsAbs(key) {
		c.Cert = files.ClientCert
		c.Key = key
	}
	switch {
	case !m.IsEtcdKey(c.Key):
	case !given.hasAuth() || given.Auth == CertificateAuth:
		c.CommonName = m.CommonName(m.Hostname)
	default:
		c.CommonName = m.CommonName("") // its peers may demand one
	}
	if c.CA+c.Cert != "" && (c.Key == "" || !m.hasCertificate(c.Key)) {
		m.Certificates = append(m.Certificates, c)
	}
}

// CommonName returns the common name of a machine's certificate: the one that this member demands of peers, or else its name.
func (m Member) CommonName(machine string) string {
	return cmp.Or(append(etcdconfig.Of(m.Flags).List("peer-cert-allowed-cn"), machine)...)
}

// assumeOperator chooses the certificate of a member's tools if cluster.yaml has no operator-certificate. An entry of
// client-certificates may exist only on other machines. So it is taken only if it lies where an import finds it, or if etcd's own
// certificate may not work.
//
// An application's entry is taken only if it may be the only one that works. Patroni's never is, because Patroni uses etcd's
// gateway. That connects with etcd's own certificate, and accepts none that names a user (server/embed/serve.go).
func (m Member) assumeOperator(namesUser bool, ofPatroni []ClientFiles) harness.TLSFiles {
	needsAnother := namesUser || !m.trustsPeers()
	var ofNode, listed, shared []harness.TLSFiles
	for _, c := range m.Clients {
		isBesideEtcds := path.Dir(c.ClientCert) == path.Dir(m.TLS.Cert)
		switch {
		case !slices.Contains(m.OperatorKeys, c.ClientKey):
			ofNode = append(ofNode, c)
		case slices.Contains(m.ApplicationKeys, c.ClientKey):
			isPatronis := slices.ContainsFunc(ofPatroni, func(f ClientFiles) bool { return f.On(m.Hostname).ClientKey == c.ClientKey })
			if needsAnother && isBesideEtcds && !isPatronis {
				shared = append(shared, c)
			}
		case needsAnother || isBesideEtcds:
			listed = append(listed, c)
		}
	}
	if namesUser { // a listed certificate is the most likely to name an administrator
		return cmp.Or(append(slices.Concat(listed, shared, ofNode), m.OwnClient())...)
	}
	return cmp.Or(append(slices.Concat(ofNode, listed, shared), m.OwnClient())...)
}

// addGivenClients adds the entries of client-certificates.
func (n *node) addGivenClients(given settings, server harness.TLSFiles) {
	for _, entry := range given.Clients {
		c := entry.On(n.Hostname)
		n.addClient(server, c.CA, c.ClientCert, c.ClientKey)
		n.OperatorKeys = append(n.OperatorKeys, c.ClientKey)
	}
}

// addClient adds the certificate of a client, if the server has TLS.
func (n *node) addClient(server harness.TLSFiles, ca, cert, key string) {
	client := harness.TLSFiles{CA: cmp.Or(ca, server.CA), ClientCert: cert, ClientKey: key}
	if server.Cert != "" && path.IsAbs(cert) && path.IsAbs(key) && !slices.Contains(n.Clients, client) {
		n.Clients = append(n.Clients, client)
	}
}

// readClients completes the hosts' certificates, and chooses the workstation's.
func (c *Cluster) readClients(given settings) {
	pointers := func(hosts []Member) (all []*Member) {
		for i := range hosts {
			all = append(all, &hosts[i])
		}
		return all
	}
	assignCertificates(pointers(c.Members), pointers(c.Others), given)

	if first := c.Members[0]; first.TLS.Cert != "" {
		own := harness.TLSFiles{CA: first.TLS.CA, ClientCert: first.TLS.Cert, ClientKey: first.TLS.Key}
		c.Operator = cmp.Or(append(first.ToolClients(), own)...)
	}
}
