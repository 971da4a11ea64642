package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	sound    = check.ManifestsSound{}
	units    = check.ManifestsSound{Units: true}
	idle     = check.NothingLeftRunning{}
	complete = check.EndpointsComplete{}
	restarts = check.RestartKeepsMembers{}
)

func urls(host string) (peer, client string) {
	return "http://" + host + ":2380", "http://" + host + ":2379"
}

// sited is a drill of today: it knows where each host is reached, and every member advertises that.
func sited(ev *harness.Evidence, _ *book) {
	ev.Procedure.Announced = []string{"m1", "m2", "m3"}
	for _, host := range []string{"m1", "m2", "m3", "m4"} {
		peer, client := urls(host)
		ev.Site = append(ev.Site, harness.SiteHost{Host: host, PeerURL: peer, ClientURL: client})
	}
	for v := range ev.After {
		for i := range ev.After[v].Members {
			m := &ev.After[v].Members[i]
			peer, client := urls(m.Name)
			m.PeerURLs, m.ClientURLs = []string{peer}, []string{client}
		}
	}
}

// lists alters the members that m3 lists.
func lists(alter func(members []harness.Member)) func(*harness.Evidence, *book) {
	return all(sited, func(ev *harness.Evidence, _ *book) { alter(ev.After[2].Members) })
}

// realHosts gives hosts and members names of their own, and alters the members that m3 lists.
func realHosts(alter func(members []harness.Member)) func(*harness.Evidence, *book) {
	return all(sited, func(ev *harness.Evidence, _ *book) {
		for i, h := range ev.Site {
			ev.Site[i].Member, ev.Site[i].Names = "etcd-"+h.Host, h.Host+" 192.0.2."+h.Host[1:]
		}
		for _, v := range ev.After {
			for i := range v.Members {
				v.Members[i].Name = "etcd-" + v.Members[i].Name
			}
		}
		alter(ev.After[2].Members)
	})
}

func ranOn(alter func(*harness.Evidence)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Procedure.Left = []harness.LeftRunning{{Command: "sleep 10", Ended: endedAt + 10*time.Second}}
		alter(ev)
	}
}

// restarted is the trial in which every host is powered off and on.
func restarted(alter func(*harness.TrialRecord)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		hashes := func() (list []harness.MemberHash) {
			for _, host := range ev.Hosts {
				list = append(list, harness.MemberHash{Host: host, Revision: 150, CompactRevision: 5, Hash: 0xabcd})
			}
			return list
		}
		t := harness.TrialRecord{Spec: restarts.Needs()[0], Ran: true, Struck: ev.Hosts, Sent: 20, Acked: 20, Read: true, Found: 20, HashesBefore: hashes(), HashesAfter: hashes()}
		for _, hosts := range [][]string{{"m2"}, {"m3"}, {"m1"}, ev.Hosts} {
			t.Restarts = append(t.Restarts, harness.Restart{Hosts: hosts, Took: time.Second})
		}
		alter(&t)
		ev.Trials = append(ev.Trials, t)
	}
}

func asItWas(*harness.TrialRecord) {}

var siteCases = []judged{
	{members, "at their own addresses", sited, harness.Held},
	{members, "another peer's address", lists(func(m []harness.Member) { m[1].PeerURLs = m[0].PeerURLs }), harness.Violated},
	{members, "an address that is nobody's", lists(func(m []harness.Member) { m[1].ClientURLs = append(m[1].ClientURLs, "http://old:2379") }), harness.Violated},
	{members, "no address", lists(func(m []harness.Member) { m[1].ClientURLs = nil }), harness.Violated},
	{members, "no address, and it does not serve", all(lists(func(m []harness.Member) { m[1].ClientURLs = nil }), func(ev *harness.Evidence, _ *book) {
		ev.After[1].Serves = false
	}), harness.Violated},
	{members, "names exchanged", lists(func(m []harness.Member) { m[1].Name, m[2].Name = "m3", "m2" }), harness.Violated},
	{members, "another one was added", all(sited, func(ev *harness.Evidence, _ *book) {
		ev.Hosts = append(ev.Hosts, "m4")
		for i := range ev.After {
			ev.After[i].Members = append(ev.After[i].Members, harness.Member{ID: 4, Name: "m4"})
		}
	}), harness.Violated},
	{check.MembersAre{Who: harness.Hosts("m1", "m2", "m4"), Or: harness.Everyone}, "the other way", sited, harness.Held},
	{check.MembersAre{Who: harness.Hosts("m1", "m2", "m4"), Or: harness.Hosts("m1", "m2", "m5")}, "neither way", sited, harness.Violated},

	{members, "real hosts, with other names", realHosts(func([]harness.Member) {}), harness.Held},
	{members, "a real host by its address", realHosts(func(m []harness.Member) { m[1].PeerURLs = []string{"http://192.0.2.2:2380"} }), harness.Held},
	{members, "a real host by another's address", realHosts(func(m []harness.Member) { m[1].PeerURLs = []string{"http://192.0.2.1:2380"} }), harness.Violated},
	{members, "a real host at another port", realHosts(func(m []harness.Member) { m[1].PeerURLs = []string{"http://192.0.2.2:2379"} }), harness.Violated},
	{members, "a real host's member with the host's name", realHosts(func(m []harness.Member) { m[1].Name = "m2" }), harness.Violated},
	{members, "another member's client address", lists(func(m []harness.Member) { m[1].ClientURLs = m[0].ClientURLs }), harness.Violated},
	{members, "a real host by its URL from before the strike", all(realHosts(func(m []harness.Member) { m[1].PeerURLs = []string{"http://10.0.0.2:2380"} }), func(ev *harness.Evidence, _ *book) { ev.Before[1].Members[1].Name = "etcd-m2" }), harness.Held},
	{members, "the URL of a member that never started", all(lists(func(m []harness.Member) { m[1].PeerURLs = []string{"http://10.0.0.2:2380"} }), func(ev *harness.Evidence, _ *book) { ev.Before[1].Members[1].Name = "" }), harness.Violated},

	{units, "enabled units", sited, harness.Held},
	{units, "a unit is not enabled", all(sited, func(ev *harness.Evidence, _ *book) { ev.Site[1].Problem = "etcd.service is not enabled" }), harness.Violated},
	{sound, "honest", sited, harness.Held},
	{sound, "two manifests", all(sited, func(ev *harness.Evidence, _ *book) { ev.Site[1].Problem = "a.yaml and b.yaml run etcd" }), harness.Violated},
	{sound, "one host was not looked at", all(sited, func(ev *harness.Evidence, _ *book) { ev.Site = ev.Site[:2] }), harness.Inconclusive},

	{idle, "honest", nothing, harness.Held},
	{idle, "something that stopped nothing", ranOn(func(*harness.Evidence) {}), harness.Held},
	{idle, "something that stopped etcd", ranOn(func(ev *harness.Evidence) {
		ev.Exits = append(ev.Exits, harness.HostExit{Host: "m1", At: endedAt + 10*time.Second, Asked: true})
	}), harness.Violated},
	{idle, "something that powered a host off", ranOn(func(ev *harness.Evidence) {
		ev.Power = append(ev.Power, harness.PowerRecord{Host: "m2", At: endedAt + time.Second})
	}), harness.Violated},
	{idle, "something that still runs", ranOn(func(ev *harness.Evidence) { ev.Procedure.Left[0].Ended = 0 }), harness.Inconclusive},
	{idle, "the recovery did not end", without(harness.ProcedureEnded), harness.Inconclusive},
	{idle, "etcd was stopped during the recovery", all(leftAJob, exit("m1", beganAt, harness.EtcdExit{Asked: true})), harness.Held},
	{idle, "etcd crashed later", all(leftAJob, exit("m1", trafficEnd, harness.EtcdExit{Code: 1})), harness.Held},
	{idle, "a host was powered off during the recovery", all(leftAJob, switched(harness.PowerRecord{Host: "m1", At: beganAt})), harness.Held},
	{idle, "a host was powered on later", all(leftAJob, switched(harness.PowerRecord{Host: "m1", At: trafficEnd, On: true})), harness.Held},

	{complete, "honest", sited, harness.Held},
	{complete, "one of three", all(sited, func(ev *harness.Evidence, _ *book) { ev.Procedure.Announced = []string{"m2"} }), harness.Violated},
	{complete, "nobody said", nothing, harness.Inconclusive},
	{complete, "no member was asked", all(sited, nobodyAskedAfter), harness.Inconclusive},

	{restarts, "honest", restarted(asItWas), harness.Held},
	{restarts, "one does not come back", restarted(func(t *harness.TrialRecord) {
		t.Restarts = t.Restarts[:2]
		t.Restarts[1].Differs = "etcd on m3 exited with status 2"
	}), harness.Violated},
	{restarts, "one has other data", restarted(func(t *harness.TrialRecord) { t.HashesAfter[1].Hash = 1 }), harness.Violated},
	{restarts, "one was not hashed", restarted(func(t *harness.TrialRecord) { t.HashesAfter[1].Error = "refused" }), harness.Inconclusive},
	{restarts, "one is behind", restarted(func(t *harness.TrialRecord) {
		t.HashesAfter[1] = harness.MemberHash{Host: "m2", Revision: 150, Reached: 21, Error: "not within 10s"}
	}), harness.Violated},
	{restarts, "one was behind before", restarted(func(t *harness.TrialRecord) {
		t.HashesBefore[1] = harness.MemberHash{Host: "m2", Revision: 150, Reached: 21, Error: "not within 10s"}
		t.HashesAfter[1] = t.HashesBefore[1]
	}), harness.Inconclusive},
	{restarts, "not all were restarted", restarted(func(t *harness.TrialRecord) { t.Restarts = t.Restarts[:3] }), harness.Inconclusive},
	{restarts, "an acknowledged write is not found again", restarted(func(t *harness.TrialRecord) { t.Found = 3 }), harness.Violated},
	{restarts, "not tried", nothing, harness.Inconclusive},
	{restarts, "one was not hashed before", restarted(func(t *harness.TrialRecord) { t.HashesBefore[1].Error = "refused" }), harness.Inconclusive},
	{restarts, "none was hashed", restarted(func(t *harness.TrialRecord) {
		t.HashesBefore = nil
		t.HashesAfter = nil
	}), harness.Inconclusive},
	{restarts, "one was compacted meanwhile", restarted(func(t *harness.TrialRecord) { t.HashesAfter[1].CompactRevision++ }), harness.Inconclusive},
	{restarts, "one has reached its revision", restarted(func(t *harness.TrialRecord) { t.HashesAfter[1].Reached = 150 }), harness.Held},
	{restarts, "one is behind, on a busy machine", all(busy, restarted(func(t *harness.TrialRecord) {
		t.HashesAfter[1] = harness.MemberHash{Host: "m2", Revision: 150, Reached: 21, Error: "not within 10s"}
	})), harness.Inconclusive},

	{survives, "clients know one endpoint", func(ev *harness.Evidence, b *book) {
		ev.Procedure.Announced = []string{"m2"}
		kill(func(t *harness.TrialRecord) { t.Acked, t.Through = 0, []string{"m2"} })(ev, b)
	}, harness.Violated},
}

var leftAJob = ranOn(func(*harness.Evidence) {})
