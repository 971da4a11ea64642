package check_test

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// moved makes the hosts real ones that went from 10.9.0.N to 10.0.0.N, and then alters the evidence.
func moved(alter func(*harness.Evidence, *book)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		for i, host := range ev.Hosts {
			from, to := fmt.Sprintf("10.9.0.%d", i+1), fmt.Sprintf("10.0.0.%d", i+1)
			is := harness.SiteHost{
				Host: host, Member: host, FormerAddress: from, NewAddress: to, PeerURL: "http://" + to + ":2380", ClientURL: "http://" + to + ":2379",
			}
			ev.Site = append(ev.Site, is)
			ev.Power = append(ev.Power, harness.PowerRecord{Host: host, At: struckAt}, harness.PowerRecord{Host: host, At: beganAt, On: true})
			for v := range ev.After {
				ev.Before[v].Members[i].PeerURLs = []string{"http://" + from + ":2380"}
				ev.Before[v].Members[i].ClientURLs = []string{"http://" + from + ":2379"}
				ev.After[v].Members[i].ClientURLs = []string{is.ClientURL}
			}
		}
		alter(ev, b)
	}
}

var addressCases = []judged{
	{check.AddressesChanged{}, "every host moved", moved(nothing), harness.Held},
	{check.AddressesChanged{}, "no host moved", nothing, harness.Inconclusive},
	{check.AddressesChanged{}, "a host kept its address", moved(func(ev *harness.Evidence, _ *book) {
		ev.Site[1].NewAddress = ev.Site[1].FormerAddress
	}), harness.Inconclusive},
	{check.AddressesChanged{}, "a host stayed off", moved(func(ev *harness.Evidence, _ *book) { ev.Power = ev.Power[:5] }), harness.Inconclusive},
	{check.AddressesChanged{}, "a host booted only before the strike", moved(func(ev *harness.Evidence, _ *book) { ev.Power[1].At = struckAt - 1 }), harness.Inconclusive},
	{check.AddressesChanged{}, "a host booted only in the procedure", moved(func(ev *harness.Evidence, _ *book) { ev.Power[1].At = beganAt + 1 }), harness.Inconclusive},

	{check.OldAddressesUnused{}, "new addresses", moved(endsWith("listen-peer-urls=http://10.0.0.1:2380", "m1")), harness.Held},
	{check.OldAddressesUnused{}, "a longer address", moved(endsWith("listen-peer-urls=http://10.9.0.11:2380", "m1")), harness.Held},
	{check.OldAddressesUnused{}, "the old initial cluster", moved(endsWith("initial-cluster=m1=http://10.9.0.1:2380", "m1")), harness.Held},
	{check.OldAddressesUnused{}, "an old peer URL", moved(endsWith("initial-advertise-peer-urls=http://10.9.0.2:2380", "m2")), harness.Violated},
	{check.OldAddressesUnused{}, "an old URL after a restart", moved(recorded(func(s *harness.SettingsRecord) {
		s.Restarted.Members = map[string][]string{"m3": {"advertise-client-urls=http://10.0.0.3:2379,http://10.9.0.3:2379"}}
	})), harness.Violated},
	{check.OldAddressesUnused{}, "a host did not tell", moved(recorded(func(s *harness.SettingsRecord) {
		delete(s.After.Members, "m2")
	})), harness.Inconclusive},
	{check.OldAddressesUnused{}, "no host moved", nothing, harness.Inconclusive},
	{check.OldAddressesUnused{}, "no host is left", moved(noHosts), harness.Inconclusive},
	{check.OldAddressesUnused{}, "a URL without an address, beside a host that did not move", all(moved(endsWith("listen-peer-urls=http://:2380", "m1")), func(ev *harness.Evidence, _ *book) { ev.Site[2].FormerAddress = "" }), harness.Held},

	{check.MembersAre{Who: harness.Everyone}, "moved, and listed at the new addresses", moved(nothing), harness.Held},
	{check.MembersAre{Who: harness.Everyone}, "moved, and listed at an old address", moved(func(ev *harness.Evidence, _ *book) {
		ev.After[0].Members[1].ClientURLs = ev.Before[0].Members[1].ClientURLs
	}), harness.Violated},
}
