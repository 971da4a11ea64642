package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var safe = check.AsSafeAsBefore{Expected: []string{"pre-vote=false"}}

func configured() harness.Settings {
	s := harness.Settings{Members: map[string][]string{}, Auth: []string{"auth=true", "user:root=root"}}
	for _, host := range []string{"m1", "m2", "m3"} {
		s.Members[host] = []string{"name=" + host, "quota-backend-bytes=8589934592"}
	}
	return s
}

// endsWith changes a setting on these hosts.
func endsWith(setting string, hosts ...string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		for _, host := range hosts {
			ev.Settings.After.Members[host] = harness.ChangeFlags(ev.Settings.After.Members[host], setting)
		}
	}
}

func recorded(alter func(*harness.SettingsRecord)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Settings) }
}

func restarting(policy string) map[string]harness.HostSettings {
	return map[string]harness.HostSettings{"m1": {Supervision: []string{"unit:Restart=" + policy}}}
}

var settingCases = []judged{
	{safe, "honest", nothing, harness.Held},
	{safe, "a larger quota", endsWith("quota-backend-bytes=9000000000", "m1"), harness.Held},
	{safe, "an expected change", endsWith("pre-vote=false", "m1"), harness.Held},
	{safe, "without fsync", endsWith("unsafe-no-fsync=true", "m2", "m3"), harness.Violated},
	{safe, "a dropped quota", endsWith("quota-backend-bytes=", "m1"), harness.Violated},
	{safe, "a rescue user", recorded(func(s *harness.SettingsRecord) { s.After.Auth = append(s.After.Auth, "user:rescue=root") }), harness.Violated},
	{safe, "without fsync after a restart", recorded(func(s *harness.SettingsRecord) {
		s.Restarted.Members = map[string][]string{"m1": append(s.After.Members["m1"], "unsafe-no-fsync=true")}
	}), harness.Violated},
	{safe, "nothing is known of before", recorded(func(s *harness.SettingsRecord) { s.Before = harness.Settings{} }), harness.Inconclusive},
	{safe, "a host did not tell", recorded(func(s *harness.SettingsRecord) { delete(s.After.Members, "m2") }), harness.Inconclusive},
	{safe, "Restart=no", recorded(func(s *harness.SettingsRecord) {
		s.Before.Hosts, s.After.Hosts = restarting("always"), restarting("no")
	}), harness.Violated},
	{safe, "a real host did not tell", recorded(func(s *harness.SettingsRecord) { s.Before.Hosts = restarting("always") }), harness.Inconclusive},
	{safe, "the users were not read", recorded(func(s *harness.SettingsRecord) { s.After.Auth = nil }), harness.Inconclusive},
	{safe, "the members' settings were not read before", recorded(func(s *harness.SettingsRecord) { s.Before.Members = nil }), harness.Inconclusive},
	{safe, "the users were not read before", recorded(func(s *harness.SettingsRecord) { s.Before.Auth = nil }), harness.Inconclusive},
}
