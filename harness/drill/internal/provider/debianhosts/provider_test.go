package debianhosts

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"io/fs"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// machine is a real host that keeps uploaded files, and gives one answer to every script.
type machine struct {
	realhost.Host
	files   map[string][]byte
	private []string
	scripts []string
	answer  harness.Output
}

func (*machine) Name() string        { return "m1" }
func (*machine) PeerAddress() string { return "192.0.2.11" }

func (m *machine) Run(_ context.Context, script string) (harness.Output, error) {
	m.scripts = append(m.scripts, script)
	return m.answer, nil
}

func (m *machine) Exec(_ context.Context, _ []string, s harness.Streams) (int, error) {
	_, err := io.WriteString(s.Out, m.answer.Stdout)
	return m.answer.ExitCode, err
}

func (m *machine) Upload(_ context.Context, path string, mode fs.FileMode, content io.Reader) (err error) {
	if mode == 0o600 {
		m.private = append(m.private, path)
	}
	m.files[path], err = io.ReadAll(content)
	return err
}

func providerOf(t *testing.T, m layout.Member) *Provider {
	t.Helper()
	s := site.New(&record.Recorder{}, site.Cluster{Initial: []string{"m1"}}, harness.BackupJob{}, func(s *site.Site) site.Provider {
		return New(s, &layout.Cluster{Members: []layout.Member{m}})
	})
	if err := s.Provider.CreateAuthority(t.Context(), "test"); err != nil {
		t.Fatal(err)
	}
	return s.Provider.(*Provider)
}

func TestCertificatesLieAtTheLayoutsPaths(t *testing.T) {
	for _, scheme := range []string{"http", "https"} {
		p := providerOf(t, layout.Member{
			Host: "m1", Hostname: "db-1", Aliases: []string{"db-1.example"}, ClientURL: scheme + "://db-1:2379",
			Flags:   []string{"peer-cert-file=/both.pem", "peer-key-file=/both.pem", "peer-trusted-ca-file=/peer-ca.pem", "peer-cert-allowed-cn=peers,others"},
			Clients: []harness.TLSFiles{{CA: "/ca.pem", ClientCert: "/admin.pem", ClientKey: "/admin.key"}},
		})
		h := &machine{files: map[string][]byte{}}
		if err := p.Certify(t.Context(), h); err != nil {
			t.Fatal(err)
		}
		if own := p.site.Certificates.TLS != nil; own != (scheme == "https") || own != (h.files[ownTLS.ClientCert] != nil) {
			t.Errorf("clients use %s, and the drill uses TLS: %v", scheme, own)
		}
		for _, at := range [][3]string{{"/both.pem", "/both.pem", "/peer-ca.pem"}, {"/admin.pem", "/admin.key", "/ca.pem"}} {
			pair, err := tls.X509KeyPair(h.files[at[0]], h.files[at[1]])
			if err != nil {
				t.Fatalf("%s: %v", at[0], err)
			}
			roots := x509.NewCertPool()
			roots.AppendCertsFromPEM(h.files[at[2]])
			for _, name := range []string{"m1", "db-1", "db-1.example", "192.0.2.11", "127.0.0.1"} {
				if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: name}); err != nil {
					t.Errorf("%s: %v", at[0], err)
				}
			}
			if name := pair.Leaf.Subject.CommonName; name != "peers" {
				t.Errorf("%s has the common name %s, which etcd does not allow", at[0], name)
			}
		}
	}
}

func TestKeysArePrivateButForTheOperators(t *testing.T) {
	p := providerOf(t, layout.Member{
		Host: "m1", Hostname: "db-1", TLS: harness.TLSFiles{CA: "/ca", Cert: "/server", Key: "/server.key"}, OperatorKeys: []string{"/admin.key"},
		Clients: []harness.TLSFiles{{ClientCert: "/admin", ClientKey: "/admin.key"}, {ClientCert: "/both", ClientKey: "/both"}},
	})
	host, workstation := &machine{files: map[string][]byte{}}, &machine{files: map[string][]byte{}}
	if err := errors.Join(p.Certify(t.Context(), host), p.issueToWorkstation(t.Context(), workstation)); err != nil {
		t.Fatal(err)
	}
	if slices.Sort(host.private); !slices.Equal(host.private, []string{"/both", "/ca.key", "/server.key"}) || workstation.private != nil {
		t.Errorf("private are %q on the host, and %q on the workstation", host.private, workstation.private)
	}
}

func TestTheBackupJobNeedsTheClientCertificatesOfTheLayout(t *testing.T) {
	p := providerOf(t, layout.Member{Host: "m1", ClientURL: "https://m1:2379", Clients: []harness.TLSFiles{{ClientCert: "/admin.pem", ClientKey: "/admin.key"}}})
	h := &machine{answer: harness.Output{ExitCode: 1, Stderr: "Error: open /admin.key: no such file or directory\n"}}
	tried, err := p.TryBackup(t.Context(), []harness.Host{h}, "m1")
	if want := "with the client certificate /admin.pem: Error: open /admin.key: no such file or directory"; err != nil || tried.Problem != want {
		t.Errorf("%+v, %v", tried, err)
	}
}

func TestHarmToThePlacedBackupIsSeen(t *testing.T) {
	intact, other, gone := harness.Output{Stdout: "abc  /b/latest.db\n"}, harness.Output{Stdout: "def  /b/latest.db\n"}, harness.Output{}
	for name, c := range map[string]struct {
		workstation, host harness.Output
		harmed            bool
	}{
		"intact":                         {workstation: intact, host: intact},
		"removed on the workstation":     {workstation: gone, host: intact, harmed: true},
		"overwritten on the workstation": {workstation: other, host: intact, harmed: true},
		"renamed on the workstation":     {workstation: harness.Output{Stdout: "abc  /b/kept.db\n"}, host: intact},
		"a host's copy is cleaned up":    {workstation: intact, host: gone},
	} {
		host := sitetest.New("m1")
		host.Answers = func(string) (harness.Output, error) { return c.host, nil }
		p := New(sitetest.Build(t, 0, host).Site, &layout.Cluster{Backup: "/b/latest.db"})
		p.workstation = &machine{answer: c.workstation}
		p.backups = &placedBackups{provider: p, paths: map[string]string{"new": "/b/latest.db"}}
		was := harness.KeptBackup{Backup: "new", SHA256: "abc"}
		kept := []harness.KeptBackup{was}
		p.InspectCopies(t.Context(), kept)
		if harm := kept[0].HarmedSince(was); (harm != "") != c.harmed {
			t.Errorf("%s: the harm is %q", name, harm)
		}
	}
}
