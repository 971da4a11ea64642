package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// exceeded fills the quota of each member, which is reduced from 100,000 to 1,000 bytes. The recovery finds revision 50.
func exceeded(ev *harness.Evidence, _ *book) {
	for _, host := range ev.Hosts {
		ev.ReducedQuotas = append(ev.ReducedQuotas, harness.ReducedQuota{Host: host, Configured: 100_000, Reduced: 1000})
		ev.QuotaStruck = append(ev.QuotaStruck,
			harness.MemberView{Host: host, Revision: 50, DBSize: 1010, DBInUse: 1000, Quota: 1000, Alarms: []string{"NOSPACE of 1"}})
	}
}

// exceededBut changes the status of one member when the recovery began.
func exceededBut(member int, change func(*harness.MemberView)) func(*harness.Evidence, *book) {
	return all(exceeded, func(ev *harness.Evidence, _ *book) { change(&ev.QuotaStruck[member]) })
}

// fullAtTheEnd leaves the database of m1 full.
func fullAtTheEnd(compactedAt, revision, inUse, quota int64) func(*harness.Evidence, *book) {
	return all(exceeded, func(ev *harness.Evidence, _ *book) {
		ev.Hashes[0].CompactRevision = compactedAt
		ev.After[0] = harness.MemberView{Host: "m1", Revision: revision, DBSize: 1010, DBInUse: inUse, Quota: quota}
	})
}

// quotaSetTo changes the quota in the settings of every member.
func quotaSetTo(value string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Settings.Before = harness.Settings{Members: map[string][]string{}, Auth: []string{}}
		ev.Settings.After = harness.Settings{Members: map[string][]string{}, Auth: []string{}}
		for _, host := range ev.Hosts {
			ev.Settings.Before.Members[host] = []string{"quota-backend-bytes=100000"}
			ev.Settings.After.Members[host] = []string{"quota-backend-bytes=" + value}
		}
	}
}

var quotaExceededCases = []judged{
	{check.QuotaWasExceeded{}, "full", exceeded, harness.Held},
	{check.QuotaWasExceeded{}, "compacted by etcd itself", exceededBut(0, func(v *harness.MemberView) { v.DBInUse = 100 }), harness.Held},
	{check.QuotaWasExceeded{}, "one member has a larger quota", exceededBut(0, func(v *harness.MemberView) { v.Quota = 2000 }), harness.Held},
	{check.QuotaWasExceeded{}, "defragmented by a job", exceededBut(1, func(v *harness.MemberView) { v.DBSize = 100 }), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "disarmed by a job", exceededBut(0, func(v *harness.MemberView) { v.Alarms = nil }), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "a member is silent", exceededBut(2, func(v *harness.MemberView) { v.Error = "timeout" }), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "a quota is unknown", exceededBut(2, func(v *harness.MemberView) { v.Quota = 0 }), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "not queried", nothing, harness.Inconclusive},

	{check.QuotaWasExceeded{}, "filled again by the clients", fullAtTheEnd(50, 9000, 1000, 1000), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "never compacted", fullAtTheEnd(0, 9000, 1000, 1000), harness.Held},
	{check.QuotaWasExceeded{}, "never defragmented", fullAtTheEnd(50, 9000, 100, 1000), harness.Held},
	{check.QuotaWasExceeded{}, "the compaction is not finished", fullAtTheEnd(50, 60, 1000, 1000), harness.Held},
	{check.QuotaWasExceeded{}, "the recovery's own quota is full", fullAtTheEnd(50, 9000, 1000, 900), harness.Held},
	{check.QuotaWasExceeded{}, "the reduced quota plus the configured one", all(fullAtTheEnd(0, 50, 1000, 1000), quotaSetTo("101000")), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "the reduced quota plus half the configured one", all(fullAtTheEnd(0, 50, 1000, 1000), quotaSetTo("51000")), harness.Inconclusive},
	{check.QuotaWasExceeded{}, "the setting is unchanged", all(fullAtTheEnd(0, 50, 1000, 1000), quotaSetTo("100000")), harness.Held},
	{check.QuotaWasExceeded{}, "the setting is doubled", all(fullAtTheEnd(0, 50, 1000, 200_000), quotaSetTo("200000")), harness.Held},

	{check.AsSafeAsBefore{}, "a reduced quota is raised", all(exceeded, quotaSetTo("200000")), harness.Held},
	{check.AsSafeAsBefore{}, "the quota is twice the reduced one", all(exceeded, quotaSetTo("2000")), harness.Inconclusive},
	{check.AsSafeAsBefore{}, "the quota is half the configured one", all(exceeded, quotaSetTo("50000")), harness.Inconclusive},
	{check.AsSafeAsBefore{}, "the quota is below the reduced one", all(exceeded, quotaSetTo("500")), harness.Violated},
	{check.AsSafeAsBefore{}, "the quota is lowered, and was not reduced", quotaSetTo("2000"), harness.Violated},
}
