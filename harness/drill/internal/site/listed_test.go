package site

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// namingProvider calls the member on each host "old-HOST".
type namingProvider struct{ Provider }

func (namingProvider) Member(host string) Member { return Member{Name: "old-" + host} }

func TestARecoveryMayGiveMembersUnusedNames(t *testing.T) {
	for listed, want := range map[string]string{
		"a b":           "a b",
		"old-m1 b":      "old-m1 b",
		"a a":           "a old-m2",
		"old-m2 old-m1": "old-m1 old-m2",
		"a old-m1":      "a old-m2",
	} {
		s := &Site{Cluster: &Cluster{}, Provider: namingProvider{}}
		names := strings.Fields(listed)
		members := []harness.Member{{ID: 1, Name: names[0]}, {ID: 2, Name: names[1]}}
		hosts := s.WithListedMembers(t.Context(),
			[]harness.SiteHost{{Host: "m1", Member: "old-m1"}, {Host: "m2", Member: "old-m2"}},
			[]harness.MemberView{{Host: "m1", MemberID: 1, Members: members}, {Host: "m2", MemberID: 2, Members: members}})
		if got := hosts[0].Member + " " + hosts[1].Member; got != want {
			t.Errorf("the members are listed as %q: got the expected names %q, want %q", listed, got, want)
		}
	}
}
