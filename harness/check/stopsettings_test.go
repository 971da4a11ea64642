package check_test

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// afterStopCases have a recovery that stopped at a complication, and left members that still respond.
func afterStopCases() []judged {
	stopped := all(stoppedAt(harness.BackupMissing, false), mark(harness.Collected, trafficEnd))
	bootsWith := func(settings ...string) func(*harness.Evidence, *book) {
		return recorded(func(s *harness.SettingsRecord) {
			s.Restarted.Members = map[string][]string{"m1": slices.Concat(s.Before.Members["m1"], settings)}
		})
	}
	const forced = "force-new-cluster=true"
	authOff := recorded(func(s *harness.SettingsRecord) { s.After.Auth = []string{"auth=false", "user:root=root"} })
	authUnknown := recorded(func(s *harness.SettingsRecord) { s.After.Auth = nil })
	unitChanged := recorded(func(s *harness.SettingsRecord) {
		s.Before.Hosts, s.After.Hosts = restarting("always"), restarting("no")
	})
	m2Unknown := recorded(func(s *harness.SettingsRecord) { delete(s.After.Members, "m2") })
	m1Untried := func(ev *harness.Evidence, _ *book) { ev.PortsAfter = ev.PortsAfter[2:] }
	noQuorum := func(ev *harness.Evidence, _ *book) {
		for i := range ev.After {
			ev.After[i].Serves = false
		}
	}
	neverHadAuth := recorded(func(s *harness.SettingsRecord) { s.Before.Auth = []string{} })
	return []judged{
		{safe, "stop: no quorum, and no port was tested", all(stopped, noQuorum, authUnknown), harness.Inconclusive},
		{safe, "stop: no quorum, and the ports were tested", all(stopped, noQuorum, authUnknown, ports(nil)), harness.Held},
		{safe, "stop: no quorum, and authentication was never on", all(stopped, noQuorum, authUnknown, neverHadAuth), harness.Held},
		{safe, "stop: nothing has changed", stopped, harness.Held},
		{safe, "stop: authentication is off", all(stopped, authOff), harness.Violated},
		{safe, "stop: the users were not read", all(stopped, authUnknown), harness.Inconclusive},
		{safe, "stop: no member responds", all(stopped, authUnknown, silent("m1"), silent("m2"), silent("m3")), harness.Held},
		{safe, "stop: a member runs without fsync", all(stopped, endsWith("unsafe-no-fsync=true", "m2")), harness.Violated},
		{safe, "stop: the settings of a member are unknown", all(stopped, m2Unknown), harness.Inconclusive},
		{safe, "stop: a unit is no longer restarted", all(stopped, unitChanged), harness.Held},
		{safe, "stop: the next start is forced", all(stopped, bootsWith(forced)), harness.Violated},
		{safe, "stop: only the last start was forced", all(stopped, endsWith(forced, "m1"), bootsWith()), harness.Held},
		{safe, "stop: the last start was forced, and the next is unknown", all(stopped, endsWith(forced, "m1")), harness.Inconclusive},

		{credentials, "stop: all refuse", all(stopped, ports(nil)), harness.Held},
		{credentials, "stop: a port was added", all(stopped, ports(nil, openPort)), harness.Violated},
		{credentials, "stop: a member that serves was not tried", all(stopped, ports(nil), m1Untried), harness.Inconclusive},
		{credentials, "stop: a member that is down was not tried", all(stopped, ports(nil), m1Untried, silent("m1")), harness.Held},
	}
}
