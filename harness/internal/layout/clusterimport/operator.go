package clusterimport

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func (n *node) hasTLS() bool { return strings.HasPrefix(n.member.ClientURL, "https:") }

// findOperator finds the first certificate with which a client on this member can connect.
func (n *node) findOperator() {
	if !n.hasTLS() {
		return
	}
	n.candidates = n.findCandidates()
	n.operator = cmp.Or(n.candidates...)
	var first error
	for _, c := range n.candidates {
		_, err := n.send(askVersion, n.clientPort(c))
		if err == nil {
			n.operator = c
			n.knowsOperator = true
			return
		}
		first = cmp.Or(first, err)
		if isUnreachable(err) {
			break
		}
	}
	if first != nil {
		n.doubt("no certificate on this node was seen to work, so check `%s` in %s; with %s: %v", operatorKey, settingsFile, n.operator.ClientCert, first)
	}
}

// findCandidates returns the certificates that the operator's tools could use, the best first. The directory's own comes before
// all others, so that a working choice never changes.
func (n *node) findCandidates() (all []harness.TLSFiles) {
	own := n.member.TLS
	others := certificatesIn(n.survey.Files())
	if dir := path.Dir(own.Cert); isPath(own.Cert) {
		names := strings.Split(n.shell.ask(listDir, dir), "\n")
		for _, key := range names {
			if cert := certificateOf(key, func(name string) bool { return slices.Contains(names, name) }); cert != "" {
				others = append(others, harness.TLSFiles{ClientCert: path.Join(dir, cert), ClientKey: path.Join(dir, key)})
			}
		}
	}
	others = slices.DeleteFunc(others, func(c harness.TLSFiles) bool {
		return slices.Contains(n.copied.Member.ApplicationKeys, c.ClientKey) || n.isPatronis(c.ClientCert)
	})

	etcds := []harness.TLSFiles{n.member.OwnClient(), {ClientCert: own.Cert, ClientKey: own.Key}}
	for _, c := range slices.Concat([]harness.TLSFiles{n.copied.Member.OperatorTLS}, n.member.Clients, etcds, others) {
		c.CA = cmp.Or(c.CA, own.CA)
		if isPath(c.ClientCert) && isPath(c.ClientKey) && !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	return all
}

// operatorFiles returns the node's operator-certificate, or the zero value if none was seen to work.
func (n *node) operatorFiles() layout.ClientFiles {
	if !n.knowsOperator || n.operator.CA == "" { // the user must still name the CA
		return layout.ClientFiles{}
	}
	return layout.ClientFiles{CA: n.operator.CA, Cert: n.pattern(n.operator.ClientCert), Key: n.pattern(n.operator.ClientKey)}
}

// shareOperator moves operator-certificate to the top of cluster.yaml if all members have the same.
func (s *settings) shareOperator(members []*node) {
	first := members[0].operatorFiles()
	if !slices.ContainsFunc(members, func(n *node) bool { return n.operatorFiles() != first }) {
		s.Operator = first
		return
	}
	for _, n := range members {
		h := s.Hosts[n.hostname]
		h.Operator = n.operatorFiles()
		s.Hosts[n.hostname] = h
	}
}

func operatorItems(c harness.TLSFiles) []string {
	if c.ClientCert == "" {
		return nil
	}
	return items(c.ClientCert + " (key " + c.ClientKey + ", CA " + c.CA + ")")
}
