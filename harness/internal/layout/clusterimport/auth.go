package clusterimport

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// findAuth detects etcd's authentication method by requesting a key without logging in. With both authentication and
// client-cert-auth enabled, etcd's gateway rejects any certificate that has a common name (accessController in
// server/embed/serve.go).
func (n *node) findAuth() {
	switch answer := n.askEtcd(askAuth, askAuthTLS); {
	case strings.Contains(answer, `"header"`):
		n.knowsAuth = true
		return
	case strings.Contains(answer, "CommonName of client"):
		n.auth = "certificate"
	case strings.Contains(answer, "user name is empty"), strings.Contains(answer, "permission denied"):
		n.auth = "password"
	default:
		n.note("could not determine with curl whether etcd has authentication enabled; if so, set `auth` in %s", settingsFile)
		return
	}
	n.knowsAuth = true
	n.note("etcd has authentication enabled, but its users are unknown; adjust `auth: %s` and `passwords` in %s to match your runbook", n.auth, settingsFile)
}

// redactedLogin matches an etcdctl login in a copied file, and captures the user.
var redactedLogin = lazyregexp.New(`(?:ETCDCTL_USER=|--user[= ])["']?([\w.-]+):` + password.Redacted)

// passwords returns the etcd users for cluster.yaml: root, and the users in the copied files. Each gets the placeholder
// password that replaced the real one in those files.
func passwords(nodes []*node) map[string]string {
	users := map[string]string{"root": password.Redacted}
	for _, n := range nodes {
		for _, f := range n.survey.Files() {
			for _, found := range redactedLogin.FindAllSubmatch(f.Content, -1) {
				users[string(found[1])] = password.Redacted
			}
		}
	}
	return users
}
