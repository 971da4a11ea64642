package clusterimport

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// client is an entry of client-certificates in cluster.yaml.
type client struct {
	CA        string `yaml:"ca,omitempty"`
	Cert, Key string
}

var (
	keyName   = lazyregexp.New(`^(.*)(-key\.pem|\.key)$`)
	authority = lazyregexp.New(`\bca\b`)
)

// clients returns the additional client certificates in etcd's certificate directory whose keys the ssh user can read on every
// member. Other keys are omitted, because a drill makes the keys listed in cluster.yaml readable by every user.
func clients(members []*node) (all []client) {
	first := members[0]
	hostname := lazyregexp.New(`\b` + regexp.QuoteMeta(first.hostname) + `\b`)
	isFurther := func(pattern string) bool {
		return !slices.ContainsFunc(members, func(n *node) bool {
			name := strings.ReplaceAll(pattern, "%H", n.hostname)
			return !slices.Contains(n.readable, name) || slices.ContainsFunc(members, func(other *node) bool { return other.names(name) })
		})
	}
	for _, name := range slices.Sorted(slices.Values(first.readable)) {
		if !isPath(name) || !keyName.MatchString(name) || authority.MatchString(path.Base(name)) {
			continue
		}
		key := path.Join(path.Dir(name), hostname.ReplaceAllString(path.Base(name), "%H"))
		for _, extension := range []string{".pem", ".crt"} {
			if cert := keyName.ReplaceAllString(key, "${1}"+extension); isFurther(key) && isFurther(cert) {
				all = append(all, client{first.member.TLS.CA, cert, key})
				break
			}
		}
	}
	return all
}

// names reports whether the node's configuration already refers to a certificate or key file, in which case a drill issues it
// anyway.
func (n *node) names(file string) bool {
	return slices.ContainsFunc(n.member.Flags, func(flag string) bool { return strings.HasSuffix(flag, "="+file) }) ||
		slices.ContainsFunc(n.member.Clients, func(c harness.TLSFiles) bool { return c.ClientKey == file })
}
