package clusterimport

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// loginVariable has the operator's NAME:PASSWORD, as for the starter runbooks.
const loginVariable = "ETCDCTL_USER"

// logins is what the requests to etcd have shown about a node's clients.
type logins struct {
	candidates   []harness.TLSFiles   // for operator
	operator     harness.TLSFiles     // the certificate of the operator's tools
	certificates []layout.Certificate // those of the applications and jobs
	jobClients   []jobClient

	knowsOperator, knowsCertificates    bool
	authError, peersError, versionError error    // why these are unknown
	doubts, refusals                    []string // the logins that could not be confirmed, and those that have failed
}

// doubt records a login that could not be confirmed. An import and a diff both show it as a note.
func (n *node) doubt(format string, args ...any) {
	n.doubts = append(n.doubts, fmt.Sprintf(format, args...))
	n.note(format, args...)
}

// refuse records a login that has failed. An import shows it as a note, and a diff as a difference.
func (n *node) refuse(format string, args ...any) {
	n.refusals = append(n.refusals, fmt.Sprintf(format, args...))
	n.note(format, args...)
}

// refusalTexts are etcd's answers to a client that has not logged in, or may not do what it asks. With authentication and
// client-cert-auth, the gateway refuses any certificate with a common name (accessController in server/embed/serve.go).
var refusalTexts = []string{
	"etcdserver: user name is empty", "etcdserver: user name not found", "etcdserver: permission denied", "etcdserver: authentication failed",
	"CommonName of client",
}

func isRefusal(err error) bool {
	return err != nil && slices.ContainsFunc(refusalTexts, func(text string) bool { return strings.Contains(err.Error(), text) })
}

// findAuth finds out how the operator's tools log in. stated is `auth` in an existing directory, which stands unless etcd
// refuses it.
func (n *node) findAuth(stated string) {
	isEnabled, err := n.requiresLogin()
	if err != nil {
		n.authError = err
		n.note("could not determine whether etcd has authentication enabled; if so, set `auth` in %s: %v", settingsFile, err)
		return
	}
	n.knowsAuth = true
	if !isEnabled {
		return
	}
	n.note("etcd has authentication enabled, but its users are unknown; adjust `passwords` in %s to match your runbook", settingsFile)

	// Only with client-cert-auth can a certificate name a user: see AuthInfoFromCtx in server/etcdserver/v3_server.go.
	if stated == layout.PasswordAuth || !n.hasTLS() || !etcdconfig.Of(n.member.Flags).Bool("client-cert-auth") {
		n.auth = layout.PasswordAuth
		n.tryPassword()
		return
	}
	switch err := n.findAdministrator(); {
	case err == nil:
		n.auth = layout.CertificateAuth
		n.note("the certificate %s logs in to etcd with the role root", n.operatorFiles().Cert)
	case stated == layout.CertificateAuth && !isRefusal(err):
		n.auth = stated
		n.doubt("could not try to log in to etcd by certificate: %v", err)
	case n.tryPassword():
		n.auth = layout.PasswordAuth
	default:
		n.auth = layout.UnknownAuth
		n.doubt("the method of logging in to etcd is unknown, because no certificate logged in with the role root (%v). With `auth: %s`, "+
			"drills and runbooks use a password. To confirm that, run `firedrill cluster diff --update` with %s=NAME:PASSWORD in its environment",
			err, n.auth, loginVariable)
	}
}

// requiresLogin asks etcd's gateway for a key without logging in. If the gateway is off, it asks etcdctl.
func (n *node) requiresLogin() (bool, error) {
	response, ofCurl := n.send(askAuth, n.clientPort(n.operator))
	if strings.Contains(response, `"header"`) {
		return false, nil
	}
	ofCurl = orUnexpected(ofCurl, response)
	if isRefusal(ofCurl) {
		return true, nil
	}

	status, err := n.runEtcdctl(showAuthStatus, n.operator, "")
	switch {
	case isRefusal(err), strings.Contains(status, "Status: true"):
		return true, nil
	case strings.Contains(status, "Status: false"):
		return false, nil
	case err == nil, errors.Is(err, errNoEtcdctl):
		return false, ofCurl
	}
	return false, fmt.Errorf("%w; etcdctl: %w", ofCurl, err)
}

// findAdministrator makes a certificate the operator's if it may list the roles, which requires the role root
// (needAdminPermission in server/etcdserver/apply/auth.go).
func (n *node) findAdministrator() error {
	var refusal error
	for _, c := range n.candidates {
		if _, err := n.send(askVersion, n.clientPort(c)); err != nil && n.knowsOperator {
			continue // etcdctl would wait, and report only a timeout
		}
		switch _, err := n.runEtcdctl(listRoles, c, ""); {
		case err == nil:
			n.operator = c
			n.knowsOperator = true
			return nil
		case !isRefusal(err):
			return err
		default:
			refusal = cmp.Or(refusal, err)
		}
	}
	return cmp.Or(refusal, errors.New("none was found"))
}

// tryPassword reports whether the login in the user's environment has the role root.
func (n *node) tryPassword() bool {
	login := os.Getenv(loginVariable)
	user, _, hasPassword := strings.Cut(login, ":")
	if !hasPassword {
		return false
	}
	if _, err := n.runEtcdctl(listRoles, n.operator, login); err != nil {
		n.doubt("the user %s of %s did not log in to etcd with the role root: %v", user, loginVariable, err)
		return false
	}
	n.note("the user %s logs in to etcd by password, with the role root", user)
	return true
}

// commonAuth returns `auth` for cluster.yaml, or "". A password works on every member, but a certificate only where it is.
func commonAuth(members []*node) string {
	for _, method := range []string{layout.PasswordAuth, layout.UnknownAuth, layout.CertificateAuth} {
		if slices.ContainsFunc(members, func(n *node) bool { return n.auth == method }) {
			return method
		}
	}
	return ""
}

// compareLogins reports the logins that etcd refuses, or that could not be tried.
func (h hostComparison) compareLogins() {
	for _, text := range h.node.doubts {
		h.all.note(h.finding("%s", text))
	}
	for _, text := range h.node.refusals {
		h.all.differ(h.finding("%s", text), "correct the client's certificate, key or password, because it cannot log in to etcd")
	}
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
