package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// aloneAt leaves only m1, with this peer URL, of a cluster that was born with so many members.
func aloneAt(url string, born int) func(*harness.Evidence, *book) {
	return all(sited, func(ev *harness.Evidence, _ *book) {
		ev.BornHosts, ev.Hosts, ev.After = ev.BornHosts[:born], ev.Hosts[:1], ev.After[:1]
		ev.After[0].Members = ev.After[0].Members[:1]
		ev.After[0].Members[0].PeerURLs = []string{url}
	})
}

var peerURLCases = []judged{
	{check.PeerURLKept{}, "its own URL", aloneAt("http://m1:2380", 1), harness.Held},
	{check.PeerURLKept{}, "restored without flags", aloneAt("http://localhost:2380", 1), harness.Violated},
	{check.PeerURLKept{}, "it was not asked", func(ev *harness.Evidence, _ *book) { ev.After = nil }, harness.Inconclusive},
	{check.PeerURLKept{}, "its own URL is localhost", all(aloneAt("http://localhost:2380", 1), func(ev *harness.Evidence, _ *book) { ev.Site[0].PeerURL = "http://localhost:2380" }), harness.Held},
	{check.PeerURLKept{}, "it has added members", all(aloneAt("http://localhost:2380", 1), func(ev *harness.Evidence, _ *book) {
		ev.After[0].Members = append(ev.After[0].Members, harness.Member{ID: 2})
	}), harness.Held},
	{check.MembersAre{Who: harness.Everyone}, "the only member is at localhost", aloneAt("http://localhost:2380", 1), harness.Held},
	{check.MembersAre{Who: harness.Everyone}, "the only member is at another host", aloneAt("http://m2:2380", 1), harness.Violated},
	{check.MembersAre{Who: harness.Hosts("m1")}, "the last of three is at localhost", aloneAt("http://localhost:2380", 3), harness.Violated},
}
