package site

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Member describes a host's etcd as it was installed, on any kind of host. Hosts has its URLs and its flags.
type Member struct {
	Name  string   // in etcd's list of members; "": the host's name
	Names []string // the hostname first, the address last; empty if the host has only an address

	Unit        string            // the systemd unit that runs etcd or its container; "": none
	Container   *layout.Container // nil: etcd does not run in Docker
	ManifestDir string            // the static Pod directory; "": etcd is not a static Pod
	StopCommand string            // tells people how the drill stops etcd
	Units       []string          // the units whose state matters to etcd or Kubernetes
	Birth       []string          // changes to its flags, only for the cluster's first start
	// SharesHost is true if the host also reports the exits of other etcd processes, such as one that reads a backup.
	SharesHost bool

	DataDir  string
	Owner    string // the "user:group" that owns the data and keys; "": the host has only one user
	TLS      harness.TLSFiles
	Clients  []harness.TLSFiles // the certificates of the clients on the host
	Operator harness.TLSFiles   // the operator's certificates, unless Clients already has them

	FaultableDisk   string // the directory that disk faults apply to; "": harness.DiskMount
	LogIsMountPoint bool   // etcd cannot create its write-ahead log

	// UnpublishedURL is the advertised client URL, if only other containers can reach it. Hosts.URLs then returns the URL that
	// the drill uses instead.
	UnpublishedURL string
}

// Files returns the query for etcd's files. It includes the files that etcd's settings do not name: those of clients, and the
// CA's key.
func (m Member) Files() etcdfiles.Query {
	q := etcdfiles.Query{ManifestDir: m.ManifestDir, Unit: m.Unit, Container: m.Container, Units: m.Units}
	q.Paths = map[string]harness.EffectObject{m.DataDir: harness.ObjectData}
	for _, at := range append(slices.Clone(m.Clients), m.TLS, m.Operator) {
		if at.CA != "" {
			q.Paths[at.CA] = harness.ObjectCertificate
			q.Paths[AuthorityKey(at.CA)] = harness.ObjectKey
		}
		if at.ClientKey != "" {
			q.Paths[at.ClientCert] = harness.ObjectCertificate
			q.Paths[at.ClientKey] = harness.ObjectKey
		}
	}
	return q
}

// AuthorityKey returns the path of the key for a CA certificate: ca.key for ca.crt (kubeadm's convention), and ca-key.pem for
// ca.pem (cfssl's).
func AuthorityKey(cert string) string {
	if base, ok := strings.CutSuffix(cert, ".pem"); ok {
		return base + "-key.pem"
	}
	return strings.TrimSuffix(cert, ".crt") + ".key"
}

// CertificateFiles returns the paths of the certificates that a host's etcd serves, and of those that clients on the host
// present. The drill's own is not among them.
func (s *Site) CertificateFiles(host string) (served, presented []string) {
	m := s.Provider.Member(host)
	flags, _ := s.Hosts.Flags(host)
	config := etcdconfig.Of(flags)
	presented = []string{config.Get("client-cert-file"), config.Get("peer-client-cert-file")}
	for _, client := range m.Clients {
		presented = append(presented, client.ClientCert)
	}
	unset := func(path string) bool { return path == "" }
	return slices.DeleteFunc([]string{m.TLS.Cert, m.TLS.PeerCert}, unset), slices.DeleteFunc(presented, unset)
}

// GiveToEtcd makes etcd's user the owner of these files and directories.
func (s *Site) GiveToEtcd(ctx context.Context, h harness.Host, paths ...string) error {
	owner := s.Provider.Member(h.Name()).Owner
	if owner == "" || len(paths) == 0 {
		return nil
	}
	var script strings.Builder
	script.WriteString("chown -RH " + words.Quote(owner))
	for _, path := range paths {
		script.WriteString(" " + words.Quote(path))
	}
	for _, path := range paths { // that of a mount point stays with root
		fmt.Fprintf(&script, " && { test ! -d %[1]s || chown 0:0 %[1]s; }", words.Quote(path+"/lost+found"))
	}
	return supervisor.Run(ctx, h, script.String())
}
