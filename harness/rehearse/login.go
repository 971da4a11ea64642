package rehearse

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
)

// rootUser exists in every cluster with authentication, and may do everything.
const rootUser = "root"

// Where a host has the files of --client-cert-auth.
const (
	caPath   = "/root/pki/ca.crt"
	certPath = "/root/pki/server.crt"
	keyPath  = "/root/pki/server.key"
)

// byPassword reports whether the rehearsal logs in by a password.
func (r *rehearsal) byPassword() bool { return r.report.Snapshot.Auth && r.o.As.Password != "" }

// chooseLogin sets the client's user, if the snapshot has authentication. Without a password it uses a certificate: the
// members trust a new authority, and take the common name for the user's name (etcd's documentation: "Using TLS Common
// Name").
func (r *rehearsal) chooseLogin() (err error) {
	if r.byPassword() {
		r.client.As = r.o.As
	}
	if !r.report.Snapshot.Auth || r.byPassword() && !r.o.Kubernetes { // an API server cannot use a password
		return nil
	}
	user, now := cmp.Or(r.o.As.Name, rootUser), time.Now()
	if r.authority, err = pki.New("rehearsal "+r.report.ID, now); err != nil {
		return err
	}
	if r.certificate, err = r.authority.IssueClient(user, now); err != nil {
		return err
	}
	if r.client.TLS, err = r.authority.ClientConfig(r.certificate); err != nil {
		return err
	}
	for _, m := range r.members {
		m.clientURL = strings.Replace(m.clientURL, "http://", "https://", 1)
	}
	r.plan.args = append([]string{"client-cert-auth=true", "trusted-ca-file=" + caPath, "cert-file=" + certPath, "key-file=" + keyPath}, r.plan.args...)
	if !r.byPassword() {
		r.note("the snapshot has authentication: the rehearsal acts as its user %s by a client certificate, and no password was tried", escaped(user))
	}
	return nil
}

// installCertificate puts a member's certificate on its host.
func (r *rehearsal) installCertificate(ctx context.Context, h harness.Host) error {
	if r.authority == nil {
		return nil
	}
	reached, _, err := net.SplitHostPort(h.ClientAddress())
	if err != nil {
		return fmt.Errorf("issue a certificate to %s: %w", h.Name(), err)
	}
	own, err := r.authority.Issue(h.Name(), time.Now(), h.PeerAddress(), reached, "127.0.0.1")
	if err != nil {
		return err
	}
	for _, f := range []pki.File{pki.NewFile(caPath, r.authority.CertPEM()), pki.NewFile(certPath, own.CertPEM()), pki.NewFile(keyPath, own.KeyPEM())} {
		if err := h.Upload(ctx, f.Path, f.Mode, bytes.NewReader(f.Data())); err != nil {
			return err
		}
	}
	return nil
}

// etcdctlLogin returns the environment by which etcdctl acts as the same user as the rehearsal. Files are written to dir.
func (r *rehearsal) etcdctlLogin(dir string) (env []string, err error) {
	if r.byPassword() {
		env = []string{"ETCDCTL_USER=" + r.o.As.Name + ":" + r.o.As.Password}
	}
	if r.authority == nil {
		return env, nil
	}
	for name, content := range map[string][]byte{"CACERT": r.authority.CertPEM(), "CERT": r.certificate.CertPEM(), "KEY": r.certificate.KeyPEM()} {
		path := filepath.Join(dir, strings.ToLower(name)+".pem")
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return nil, err
		}
		env = append(env, "ETCDCTL_"+name+"="+path)
	}
	return env, nil
}
