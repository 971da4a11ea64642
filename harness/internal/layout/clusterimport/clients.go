package clusterimport

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	keyName   = lazyregexp.New(`^(.*)(-key\.pem|\.key)$`)
	authority = lazyregexp.New(`\bca\b`)
)

// clients returns the additional client certificates in etcd's certificate directory whose keys the ssh user can read on every
// member. Other keys are omitted, because a drill makes the keys listed in cluster.yaml readable by every user.
// Patroni's is omitted too, unless an existing directory lists it.
func clients(members []*node) (all []layout.ClientFiles) {
	first := members[0]
	isFurther := func(pattern string) bool {
		return !slices.ContainsFunc(members, func(n *node) bool {
			name := strings.ReplaceAll(pattern, "%H", n.hostname)
			isListed := slices.ContainsFunc(n.copied.Member.Clients, func(c harness.TLSFiles) bool { return c.ClientCert == name })
			isKnown := func(other *node) bool { return other.names(name) || (other.isPatronis(name) && !isListed) }
			return !slices.Contains(n.readable, name) || slices.ContainsFunc(members, isKnown)
		})
	}
	for _, name := range slices.Sorted(slices.Values(first.readable)) {
		key := first.pattern(name)
		if cert := certificateOf(key, isFurther); isPath(name) && cert != "" && isFurther(key) {
			all = append(all, layout.ClientFiles{CA: first.member.TLS.CA, Cert: cert, Key: key})
		}
	}
	return all
}

// certificateOf returns the certificate that belongs to a key by its name, or "". A CA has none.
func certificateOf(key string, exists func(name string) bool) string {
	if !keyName.MatchString(key) || authority.MatchString(path.Base(key)) {
		return ""
	}
	for _, extension := range []string{".pem", ".crt"} {
		if cert := keyName.ReplaceAllString(key, "${1}"+extension); exists(cert) {
			return cert
		}
	}
	return ""
}

// pattern returns a path with %H for the host name in the file's name.
func (n *node) pattern(name string) string {
	hostname := lazyregexp.New(`\b` + regexp.QuoteMeta(n.hostname) + `\b`)
	return path.Join(path.Dir(name), hostname.ReplaceAllString(path.Base(name), "%H"))
}

func (n *node) isPatronis(cert string) bool {
	return slices.ContainsFunc(n.patronis, func(p layout.PatroniNode) bool { return p.TLS.ClientCert == cert })
}

// names reports whether the node's configuration already refers to a certificate or key file, in which case a drill issues it
// anyway.
func (n *node) names(file string) bool {
	return slices.ContainsFunc(n.member.Flags, func(flag string) bool { return strings.HasSuffix(flag, "="+file) }) ||
		slices.ContainsFunc(n.member.Clients, func(c harness.TLSFiles) bool { return c.ClientKey == file })
}
