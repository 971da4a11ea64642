package rehearse

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

// rootUser exists in every cluster with authentication, and may do everything.
const rootUser = "root"

// byPassword reports whether the rehearsal logs in by a password.
func (r *rehearsal) byPassword() bool { return r.report.Snapshot.Auth && r.o.As.Password != "" }

// certificateUser returns the etcd user that the client certificate names, or "" if no client logs in by a certificate.
// etcd takes a certificate's common name for the user's name (etcd's documentation: "Using TLS Common Name").
func (r *rehearsal) certificateUser() string {
	if !r.report.Snapshot.Auth {
		return ""
	}
	if r.byPassword() && !r.o.Kubernetes { // an API server cannot use a password
		return ""
	}
	return cmp.Or(r.o.As.Name, rootUser)
}

// chooseLogin sets the client's user, if the snapshot has authentication.
func (r *rehearsal) chooseLogin() {
	switch {
	case r.byPassword():
		r.client.As = observe.Login(r.o.As)
	case r.report.Snapshot.Auth:
		r.note("the snapshot has authentication enabled: the rehearsal connects as user %s with a client certificate, so no password was tested",
			escaped(r.certificateUser()))
	}
}

// etcdctlLogin returns the environment by which etcdctl acts as the same user as the rehearsal. Files are written to dir.
func (r *rehearsal) etcdctlLogin(dir string) (env []string, err error) {
	if r.byPassword() {
		env = []string{"ETCDCTL_USER=" + r.o.As.Name + ":" + r.o.As.Password}
	}
	if r.certificateUser() == "" {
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
