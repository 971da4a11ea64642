package layout

import (
	"fmt"
	"path"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Auth describes etcd's own authentication. All its users have the role root.
type Auth struct {
	Passwords     map[string]string // by user
	ByCertificate bool              // the common name of each client's certificate is a user
}

// The values of auth in cluster.yaml.
const (
	NoAuth        = "none"
	byPassword    = "password"
	byCertificate = "certificate"
)

func (c *Cluster) readAuth(given settings, first *node) error {
	switch file := path.Join(c.Name, settingsFile); {
	case given.Auth == NoAuth:
		c.StatesNoAuth = true
		return nil
	case given.Auth == "" && len(given.Passwords) == 0:
		return nil
	case c.Kubernetes != nil:
		return hint.ForOptions(hint.Add(fmt.Errorf("%s: --kubernetes requires etcd without authentication, as kubeadm sets it up", file), "omit --kubernetes"),
			"kubernetes")
	case given.Auth == byCertificate && !first.config.Bool("client-cert-auth"): // AuthInfoFromCtx in server/etcdserver/v3_server.go
		return hint.Add(fmt.Errorf("%s: etcd cannot authenticate users by certificate, because %s does not set client-cert-auth", file, first.Hostname),
			"set `auth: %s`", byPassword)
	}
	c.Auth = &Auth{Passwords: given.Passwords, ByCertificate: given.Auth == byCertificate}
	return nil
}
