package clusterimport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// findCertificates describes the certificates of the node's applications and jobs, and tries Patroni's login.
func (n *node) findCertificates() {
	all := slices.Clone(n.copied.Member.Certificates)
	add := func(c harness.TLSFiles, isPrivate bool) {
		all = append(all, layout.Certificate{CA: c.CA, Cert: c.ClientCert, Key: cmp.Or(c.ClientKey, c.ClientCert), Private: isPrivate})
	}
	for _, p := range n.patronis {
		add(p.TLS, false) // Patroni has its own user
	}
	for _, c := range certificatesIn(n.survey.Files()) {
		if !n.names(c.ClientKey) && isPath(c.ClientKey) {
			readable, _ := n.shell.try(listReadable, path.Dir(c.ClientKey))
			add(c, !slices.Contains(strings.Split(readable.text(), "\n"), c.ClientKey))
		}
	}

	n.knowsCertificates = true
	for _, c := range all {
		if isPath(c.Cert) && isPath(c.Key) && n.certificateWith(c.Key) == nil {
			n.addCertificate(c)
		}
	}
	for _, p := range n.patronis {
		n.tryPatroni(p)
	}
}

func (n *node) certificateWith(key string) *layout.Certificate {
	if at := slices.IndexFunc(n.certificates, func(c layout.Certificate) bool { return c.Key == key }); at >= 0 {
		return &n.certificates[at]
	}
	return nil
}

// addCertificate adds a certificate with its common name, if the node has it.
func (n *node) addCertificate(c layout.Certificate) {
	a, _ := n.shell.try(showCertificate, c.Cert)
	if !a.ok() && n.shell.isAbsent(showCertificate, c.Cert, a) {
		return
	}
	leaf, err := pki.Leaf([]byte(a.output))
	if !a.ok() {
		err = errors.New(a.complaint)
	}
	if err != nil {
		n.knowsCertificates = false
		n.doubt("could not read the common name of %s: %v", c.Cert, err)
		return
	}
	if !isPath(c.CA) {
		c.CA = ""
	}
	c.CommonName = leaf.Subject.CommonName
	c.IsAssumed = false
	n.certificates = append(n.certificates, c)
}

// certificateOption matches a literal path in an option or a variable of etcdctl.
var certificateOption = lazyregexp.New(`(?:--|ETCDCTL_)((?i:cacert|cert|key))[= ]+["']?(/[\w./@+-]+)(?:["'\s]|$)`)

// certificatesIn returns the first certificate that each file gives to etcdctl, as a backup job does.
func certificatesIn(files []layout.File) (all []harness.TLSFiles) {
	for _, f := range files {
		paths := map[string]string{}
		for _, found := range slices.Backward(certificateOption.FindAllStringSubmatch(string(f.Content), -1)) {
			paths[strings.ToLower(found[1])] = found[2]
		}
		usesEtcdctl := strings.Contains(strings.ToLower(string(f.Content)), "etcdctl")
		if usesEtcdctl && f.Path != layout.StarterJobScript && paths["cert"] != "" && paths["key"] != "" {
			all = append(all, harness.TLSFiles{CA: paths["cacert"], ClientCert: paths["cert"], ClientKey: paths["key"]})
		}
	}
	return all
}

// tryPatroni logs in to etcd as Patroni does: through the gateway, with its own certificate and password.
func (n *node) tryPatroni(p layout.PatroniNode) {
	files := p.TLS
	files.ClientKey = cmp.Or(files.ClientKey, files.ClientCert)
	if len(p.Endpoints) == 0 {
		return
	}
	r := askAuth
	to := connection{files: files}
	secret := n.passwordOf(p)
	if p.EtcdUser != "" {
		body, _ := json.Marshal(map[string]string{"name": p.EtcdUser, "password": secret}) // strings always encode
		r = authenticate
		to.secret = string(body)
	}

	var response string
	var err error
	for _, to.url = range p.Endpoints {
		response, err = n.send(r, to)
		if !isUnreachable(err) && !refusesCertificate(err) { // Patroni tries the next member too
			break
		}
	}
	endsHandshake := strings.HasPrefix(to.url, "https:") && refusesCertificate(err)
	if c := n.certificateWith(files.ClientKey); c != nil && (err == nil || endsHandshake) {
		c.Refused = endsHandshake
	}
	if strings.Contains(response, `"header"`) || strings.Contains(response, "authentication is not enabled") {
		n.note("the login of %s to etcd works", p.Unit)
		return
	}

	// Only the response to a successful login has a token.
	err = orUnexpected(err, strings.ReplaceAll(response, cmp.Or(secret, password.Redacted), password.Redacted))
	if endsHandshake || isRefusal(err) {
		n.refuse("etcd refuses the login of %s: %v", p.Unit, err)
		return
	}
	n.doubt("could not try the login of %s to etcd: %v", p.Unit, err)
}

// refusesCertificate reports whether etcd has ended curl's handshake because of the client's certificate. With TLS 1.3, the
// connection may break before curl reads the alert.
func refusesCertificate(err error) bool {
	if !hasStatus(err, "35") {
		return hasStatus(err, "16", "52", "55", "56")
	}
	_, alert, _ := strings.Cut(err.Error(), "alert ")
	return strings.Contains(alert, "certificate") || strings.Contains(alert, "unknown ca")
}

// passwordOf reads Patroni's files again, because the copies lack its password.
func (n *node) passwordOf(p layout.PatroniNode) string {
	if p.EtcdUser == "" {
		return ""
	}
	original, _ := layout.NewSurvey(n.hostname, n.aliases, func(pattern string) []layout.File {
		files := n.fetch(pattern)
		for i, f := range files {
			files[i].Content = []byte(n.shell.ask(readFile, f.Path))
		}
		return files
	}).AddPatroni(p.Unit)
	return original.EtcdPassword
}

func certificateItems(all []layout.Certificate) []string {
	var texts []string
	for _, c := range all {
		traits := "no common name"
		if c.CommonName != "" {
			traits = "common name " + c.CommonName
		}
		if c.Refused {
			traits += ", refused"
		}
		if c.Owner != "" {
			traits += ", only for " + c.Owner
		}
		if !c.IsAssumed {
			texts = append(texts, fmt.Sprintf("%s (key %s, %s)", c.Cert, c.Key, traits))
		}
	}
	return items(texts...)
}

// drilledCertificates returns the certificates that a drill gives the node. One that cluster.yaml does not describe counts
// only if the node has it, and its common name only if etcd has authentication.
func (h hostComparison) drilledCertificates() (all []layout.Certificate) {
	for _, c := range h.copied.Member.Certificates {
		if onNode := h.node.certificateWith(c.Key); c.IsAssumed && onNode != nil {
			c.IsAssumed = false
			if h.all.dir.Auth == "" {
				c.CommonName = onNode.CommonName
			}
		}
		all = append(all, c)
	}
	return all
}
