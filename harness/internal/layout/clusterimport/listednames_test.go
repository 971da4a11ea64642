package clusterimport

import (
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestANameOfTheMemberListBecomesAnAlias(t *testing.T) {
	for listed, want := range map[string][]string{
		"http://etcd0.example:2380": {"etcd0.example"}, "http://db-1:2380": nil, "http://192.0.2.1:2380": nil, "http://127.0.0.1:2380": nil,
	} {
		n := &node{
			hostname: "db-1", member: layout.Member{Name: "a"},
			peers: []peer{{Name: "b", PeerURLs: []string{"http://other:2380"}}, {Name: "a", PeerURLs: []string{listed}}},
		}
		if n.addListedNames(); !slices.Equal(n.aliases, want) {
			t.Errorf("%s: got the aliases %q, want %q", listed, n.aliases, want)
		}
	}
}
