package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	agree  = check.ReplicasAgree{}
	intact = check.DatasetIntact{}
)

// hash alters the hash of m3.
func hash(alter func(*harness.MemberHash)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Hashes[2]) }
}

// stuck is a member that never comes to the revision it is asked for.
func stuck(h *harness.MemberHash) {
	*h = harness.MemberHash{Host: h.Host, Revision: 150, Reached: 90, Error: "wait until etcd on m3 has applied revision 150"}
}

func dataset(alter func(*harness.Dataset)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(ev.DatasetAfter) }
}

func witnesses(written, found int) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.Witnesses, ev.DatasetAfter.Witnesses = written, found }
}

var replicaCases = []judged{
	{agree, "honest", nothing, harness.Held},
	{agree, "another hash", hash(func(h *harness.MemberHash) { h.Hash++ }), harness.Violated},
	{agree, "another compaction", hash(func(h *harness.MemberHash) { h.CompactRevision++ }), harness.Violated},
	{agree, "another revision", hash(func(h *harness.MemberHash) { h.Revision, h.Hash = 151, 1 }), harness.Inconclusive},
	{agree, "no revision", hash(func(h *harness.MemberHash) { h.Revision = 0 }), harness.Inconclusive},
	{agree, "one is silent", hash(func(h *harness.MemberHash) { *h = harness.MemberHash{Host: "m3", Error: "refused"} }), harness.Inconclusive},
	{agree, "one is silent and another differs", all(hash(func(h *harness.MemberHash) { *h = harness.MemberHash{Host: "m3", Error: "refused"} }), func(ev *harness.Evidence, _ *book) { ev.Hashes[1].Hash++ }), harness.Violated},
	{agree, "one serves and stands short", hash(stuck), harness.Violated},
	{agree, "one is behind and does not serve", all(hash(stuck), told(func(v *harness.MemberView) { v.Serves = false })), harness.Inconclusive},
	{agree, "one did not say how far it is", all(hash(stuck), hash(func(m *harness.MemberHash) { m.Reached = 0 })), harness.Inconclusive},
	{agree, "one has reached the revision, and gave no hash", all(hash(stuck), hash(func(m *harness.MemberHash) { m.Reached = 150 })), harness.Inconclusive},

	{intact, "honest", nothing, harness.Held},
	{intact, "born with none", func(ev *harness.Evidence, _ *book) { ev.DatasetBefore, ev.DatasetAfter = nil, &harness.Dataset{} }, harness.Held},
	{intact, "strangers", func(ev *harness.Evidence, _ *book) { ev.DatasetBefore = nil }, harness.Violated},
	{intact, "a key that no client wrote", dataset(func(d *harness.Dataset) { d.Keys, d.Newest = d.Keys+1, "smoke-test" }), harness.Violated},
	{intact, "a key is gone", dataset(func(d *harness.Dataset) { d.Keys-- }), harness.Violated},
	{intact, "a value is another", dataset(func(d *harness.Dataset) { d.Digest = "d2" }), harness.Violated},
	{intact, "the damage was kept", dataset(func(d *harness.Dataset) { d.Damaged = harness.WitnessPrefix + "a" }), harness.Violated},
	{intact, "the damage was repaired", witnesses(1, 1), harness.Held},
	{intact, "one of two damaged keys was deleted", witnesses(2, 1), harness.Violated},
	{intact, "the damaged key was lost with other writes", all(witnesses(1, 0), func(_ *harness.Evidence, b *book) { delete(b.final, "g0/stock/k0") }), harness.Held},
	{intact, "the damaged key is gone, and the loss is not known", all(witnesses(1, 0), mark(harness.Struck, 0)), harness.Inconclusive},
	{intact, "not read", func(ev *harness.Evidence, _ *book) { ev.DatasetAfter = nil }, harness.Inconclusive},
	{intact, "the newest key is gone", dataset(func(d *harness.Dataset) {
		d.Keys--
		d.Newest = "k98"
	}), harness.Violated},
	{intact, "a value is shorter", dataset(func(d *harness.Dataset) { d.Bytes-- }), harness.Violated},
	{intact, "born with none, and nothing has a digest too", func(ev *harness.Evidence, _ *book) {
		ev.DatasetBefore = nil
		ev.DatasetAfter = &harness.Dataset{Digest: "e3"}
	}, harness.Held},
}
