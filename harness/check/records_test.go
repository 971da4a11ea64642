package check_test

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// wroteRecords adds the application orders, which acknowledges record n at n tenths of a second. Those of 21 to 39 fail, in the
// outage. It lists all up to 60 after the recovery, except for those in the ranges.
func wroteRecords(missing ...harness.RecordRange) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		for n := int64(1); n <= 61; n++ {
			at := time.Duration(n)*100*time.Millisecond - time.Millisecond
			b.writes = append(b.writes, harness.RecordWrite{Application: "orders", Number: n, Call: at - time.Millisecond, Return: at, Acked: n <= 20 || n >= 40})
		}
		b.writes = append(b.writes, harness.RecordWrite{Application: "shop", Number: 99, Acked: true})
		ev.Applications = []harness.ApplicationRecord{{Name: "orders", Records: &harness.NumberedRecords{}}}
		listedAt(harness.AfterRecovery, "", missing...)(ev, b)
	}
}

func listedAt(stage harness.ApplicationStage, problem string, missing ...harness.RecordRange) func(*harness.Evidence, *book) {
	return records(func(r *harness.NumberedRecords) {
		l := harness.RecordListing{Stage: stage, At: 6 * time.Second, Problem: problem}
		for n := int64(1); n <= 60 && problem == ""; n++ {
			if !(harness.RecordListing{Found: missing}).Has(n) {
				l.Found = append(l.Found, numbered(n, n))
			}
		}
		r.Listings = append(r.Listings, l)
	})
}

func numbered(from, to int64) harness.RecordRange { return harness.RecordRange{From: from, To: to} }

func records(alter func(*harness.NumberedRecords)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(ev.Applications[0].Records) }
}

// lostLastWrite adds a write at 1.95 s that the recovery loses. The last one that it keeps was sent at 1.9 s.
func lostLastWrite(_ *harness.Evidence, b *book) {
	b.add(harness.Operation{
		Client: "writer-0", Call: 1950 * time.Millisecond, Return: 1951 * time.Millisecond, Outcome: harness.Acked, Effective: true,
		Revision: lastOld + 1, ClusterID: bornID, MemberID: 1, Term: 2, Effects: []harness.Effect{{Key: "g0/writer-0/last", Value: 1}},
	})
}

func recordCases() []judged {
	kept := check.RecordsKept{}
	inEtcd := all(lostLastWrite, records(func(r *harness.NumberedRecords) { r.InEtcd = true }))
	rpo := records(func(r *harness.NumberedRecords) { r.RPO = 500 * time.Millisecond })
	unlisted := records(func(r *harness.NumberedRecords) { r.Listings = nil })
	noCut := func(_ *harness.Evidence, b *book) { b.final["g0/probe/k1"].Value++ }
	onlyLate := func(_ *harness.Evidence, b *book) { b.writes = slices.Delete(b.writes, 0, 20) }
	const fails = "its list command on pg-1 exits with status 1"
	return []judged{
		{kept, "all are listed, and the failed writes too", wroteRecords(), harness.Held},
		{kept, "the failed writes are not listed", wroteRecords(numbered(21, 39)), harness.Held},
		{kept, "the last before the fault are lost", wroteRecords(numbered(15, 39)), harness.Violated},
		{kept, "one after the recovery is lost", wroteRecords(numbered(50, 50)), harness.Violated},
		{kept, "the list is empty", wroteRecords(numbered(1, 60)), harness.Violated},
		{kept, "lost in the power failures", all(wroteRecords(), listedAt(harness.AfterPowerCuts, "", numbered(59, 60))), harness.Violated},

		{kept, "those in etcd are lost with etcd's writes", all(wroteRecords(numbered(20, 39)), inEtcd), harness.Held},
		{kept, "others are lost with etcd's writes", all(wroteRecords(numbered(20, 39)), lostLastWrite), harness.Violated},
		{kept, "one in etcd is lost before the recovery point", all(wroteRecords(numbered(19, 39)), inEtcd), harness.Violated},
		{kept, "one in etcd is lost after the recovery", all(wroteRecords(numbered(20, 40)), inEtcd), harness.Violated},
		{kept, "one in etcd is lost without a restore", all(wroteRecords(numbered(20, 39)), inEtcd, inPlace), harness.Violated},
		{kept, "they are in an etcd without a recovery point", all(wroteRecords(numbered(20, 39)), inEtcd, noCut), harness.Inconclusive},
		{kept, "lost within the RPO", all(wroteRecords(numbered(16, 39)), rpo), harness.Held},
		{kept, "lost before the RPO", all(wroteRecords(numbered(15, 39)), rpo), harness.Violated},
		{kept, "lost after the recovery, despite an RPO", all(wroteRecords(numbered(40, 40)), rpo), harness.Violated},

		{kept, "the list fails", all(wroteRecords(), unlisted, listedAt(harness.AfterRecovery, fails)), harness.Inconclusive},
		{kept, "the second list fails", all(wroteRecords(), listedAt(harness.AfterPowerCuts, fails)), harness.Inconclusive},
		{kept, "the second list fails after a loss", all(wroteRecords(numbered(1, 2)), listedAt(harness.AfterPowerCuts, fails)), harness.Violated},
		{kept, "listed only before the fault", all(wroteRecords(), unlisted, listedAt(harness.BeforeStrike, "")), harness.Inconclusive},
		{kept, "none was acknowledged before the fault", all(wroteRecords(), onlyLate), harness.Inconclusive},
	}
}
