package layout

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Auth describes etcd's own authentication. Its users have the role root, except those in Confined.
type Auth struct {
	Passwords     map[string]string // by user
	ByCertificate bool              // the common name of each client's certificate is a user
	IsAssumed     bool              // no login was observed on the nodes, so drills and runbooks use a password
	Applications  map[string]string // the passwords in the applications' settings, by user
	// Confined has the prefixes of the keys that a user may read and write, if only an application names that user.
	Confined map[string][]string
}

// Users returns the password of each user that a drill creates. A placeholder in an application's settings wins over Passwords,
// because the application will send it. The operator's user keeps its password.
func (a *Auth) Users() map[string]string {
	users := map[string]string{}
	maps.Copy(users, a.Passwords)
	operator, _ := a.Operator()
	for user, sent := range a.Applications {
		if users[user] == "" || (sent == password.Redacted && user != operator) {
			users[user] = sent
		}
	}
	return users
}

// Operator returns the user and the password of the runbooks and the backup job: root, or else a user that is no application's.
func (a *Auth) Operator() (user, secret string) {
	all := slices.Sorted(maps.Keys(a.Passwords))
	own := slices.DeleteFunc(slices.Clone(all), func(user string) bool { return a.Applications[user] != "" })
	user = cmp.Or(append(own, all...)...)
	if a.Passwords["root"] != "" {
		user = "root"
	}
	return user, a.Passwords[user]
}

// confine gives Patroni's user the keys of its namespace. Otherwise a runbook could use that login to change the members, and
// Patroni could list them in etcd 3.4.42, 3.5.28 and 3.6.9, which require the role root for that.
func (a *Auth) confine(p PatroniNode) {
	prefix := strings.TrimSuffix(path.Dir(p.Prefix), "/") + "/"
	if p.EtcdUser != "root" && a.Passwords[p.EtcdUser] == "" && !slices.Contains(a.Confined[p.EtcdUser], prefix) {
		a.Confined[p.EtcdUser] = append(a.Confined[p.EtcdUser], prefix)
	}
}

// The values of auth in cluster.yaml.
const (
	NoAuth          = "none"
	PasswordAuth    = "password"
	CertificateAuth = "certificate"
	UnknownAuth     = "unknown" // etcd requires a login
)

func (s settings) hasAuth() bool { return s.Auth != NoAuth && (s.Auth != "" || len(s.Passwords) > 0) }

func (c *Cluster) readAuth(given settings, first *node) error {
	switch file := path.Join(c.Name, settingsFile); {
	case given.Auth == NoAuth:
		c.StatesNoAuth = true
		return nil
	case !given.hasAuth():
		return nil
	case c.Kubernetes != nil:
		return hint.ForOptions(hint.Add(fmt.Errorf("%s: --kubernetes requires etcd without authentication, as kubeadm sets it up", file), "omit --kubernetes"),
			"kubernetes")
	case given.Auth == CertificateAuth && !first.config.Bool("client-cert-auth"): // AuthInfoFromCtx in server/etcdserver/v3_server.go
		return hint.Add(fmt.Errorf("%s: etcd cannot authenticate users by certificate, because %s does not set client-cert-auth", file, first.Hostname),
			"set `auth: %s`", PasswordAuth)
	}
	c.Auth = &Auth{Passwords: given.Passwords, ByCertificate: given.Auth == CertificateAuth, IsAssumed: given.Auth == UnknownAuth}
	c.Auth.Applications = map[string]string{}
	c.Auth.Confined = map[string][]string{}
	for _, m := range c.Hosts() {
		for _, p := range m.PatroniNodes() {
			if p.EtcdUser != "" && p.EtcdPassword != "" {
				c.Auth.Applications[p.EtcdUser] = p.EtcdPassword
				c.Auth.confine(p)
			}
			if known := c.Auth.Users()[p.EtcdUser]; known != p.EtcdPassword {
				c.Notes = append(c.Notes, fmt.Sprintf("etcd will refuse Patroni on %s: give the user %s the same password in its settings and in %s",
					m.Hostname, p.EtcdUser, settingsFile))
			}
		}
	}
	return nil
}
