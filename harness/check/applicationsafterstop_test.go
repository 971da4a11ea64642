package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// passedThrough gives orders these states, the first from the start of the drill, and the second from just before the recovery.
func passedThrough(first, second harness.ApplicationState) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		second.At = beganAt - time.Millisecond
		ev.Applications[0].States = []harness.ApplicationState{first, second}
	}
}

func stoppedApplicationCases() []judged {
	const recovered = harness.AfterRecovery
	works := harness.ApplicationState{Status: harness.ApplicationUp, Text: "500 paid orders"}
	stop := stoppedAt(harness.BackupDamaged, true)
	up := waitedFor(recovered, harness.ApplicationUp, works.Text)
	down := all(waitedFor(recovered, harness.ApplicationDown, "its check fails"), passedThrough(works, works))
	changed := all(waitedFor(harness.BeforeStrike, harness.ApplicationUp, works.Text), printed(recovered, harness.OutputChanged))
	hostLost := passedThrough(works, harness.ApplicationState{Status: harness.ApplicationUnseen})
	lost := all(wroteRecords(numbered(15, 39)), up)
	otherIsDown := func(ev *harness.Evidence, _ *book) {
		ev.Applications = append(ev.Applications, harness.ApplicationRecord{Name: "shop", Records: &harness.NumberedRecords{}})
	}
	deletedInEtcd := all(records(func(r *harness.NumberedRecords) { r.InEtcd = true }), inPlace,
		func(ev *harness.Evidence, _ *book) { ev.Deletion = &harness.Deletion{} })
	unitStopped := func(at time.Duration) func(*harness.Evidence, *book) {
		return func(ev *harness.Evidence, _ *book) {
			ev.Journals = []harness.Journal{{Stage: recovered, Host: "pg-1", Unit: "patroni", StoppedAt: at}}
		}
	}
	etcdCrashed := func(ev *harness.Evidence, _ *book) { ev.Exits = []harness.HostExit{{Host: "m1", At: endedAt}} }

	work, unchanged, kept := check.ApplicationsWork{}, check.ApplicationsUnchanged{}, check.RecordsKept{}
	return []judged{
		{unchanged, "after a stop, it prints something else", all(stop, changed, passedThrough(works, works)), harness.Violated},
		{unchanged, "after a stop, it prints what the disaster made it print",
			all(stop, changed, passedThrough(works, harness.ApplicationState{Status: harness.ApplicationUp, Text: "0 paid orders"})), harness.Inconclusive},
		{unchanged, "after a stop, it prints something else on a new host", all(stop, changed, hostLost), harness.Inconclusive},
		{unchanged, "after a stop, it prints the same, and another is down", all(stop, up, otherIsDown), harness.Held},

		{kept, "after a stop, some are lost", all(stop, lost), harness.Violated},
		{kept, "after a stop, some are lost with their host", all(stop, lost, hostLost), harness.Inconclusive},
		{kept, "after a stop, some are lost with the deleted keys", all(stop, lost, deletedInEtcd), harness.Inconclusive},
		{kept, "after a stop, all are listed, and another is down", all(stop, wroteRecords(), up, otherIsDown), harness.Held},

		{work, "the recovery stops it, and then itself", all(stop, down, unitStopped(endedAt)), harness.Violated},
		{work, "after a stop, it is down by itself", all(stop, down, unitStopped(0)), harness.Inconclusive},
		{work, "after a stop, it is down with a crashed etcd", all(stop, down, unitStopped(endedAt), etcdCrashed), harness.Inconclusive},
		{work, "the recovery stops it while etcd is down", all(stoppedAt(harness.BackupDamaged, false), down, unitStopped(endedAt)), harness.Inconclusive},
		{work, "the recovery stops it while it is down",
			all(stop, down, passedThrough(works, harness.ApplicationState{Status: harness.ApplicationDown}), unitStopped(endedAt)), harness.Inconclusive},
	}
}
