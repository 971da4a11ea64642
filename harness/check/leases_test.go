package check_test

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func lease(alter func(*harness.LeaseView)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.LeasesAfter[0]) }
}

var leases = check.LeasesAgree{}

// ranOut is a lease of which nothing is left.
func ranOut(l *harness.LeaseView) {
	*l = harness.LeaseView{ID: l.ID, Remaining: -time.Second, At: l.At}
}

// gone takes away lease 7 and its key.
func gone(ev *harness.Evidence, b *book) {
	lease(ranOut)(ev, b)
	delete(b.final, "lease/l0/k0")
}

// keyless takes away the key alone.
func keyless(ev *harness.Evidence, b *book) {
	lease(func(l *harness.LeaseView) { l.Keys, l.Found = nil, nil })(ev, b)
	delete(b.final, "lease/l0/k0")
}

// left is what the lease had left before the strike.
func left(remaining time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.LeasesBefore[0].Remaining = remaining }
}

var short = left(5 * time.Second)

// leaseOp alters the write of the leased key.
func leaseOp(alter func(*harness.Operation)) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		alter(b.find(func(o *harness.Operation) bool { return o.Kind == harness.LeaseOp }))
	}
}

// lateKey makes the leased key's write the last of the old history; it is lost.
func lateKey(ev *harness.Evidence, b *book) {
	lastLost(ev, b)
	leaseOp(func(o *harness.Operation) {
		stock := b.find(func(o *harness.Operation) bool { return o.Kind == harness.StockOp })
		o.Revision, stock.Revision = stock.Revision, o.Revision
		b.final["g0/stock/k0"] = &harness.KeyState{Key: "g0/stock/k0", Value: stock.Effects[0].Value, ModRevision: stock.Revision}
	})(ev, b)
}

// anewKey has the leased key put after the recovery.
func anewKey(ev *harness.Evidence, b *book) {
	leaseOp(func(o *harness.Operation) {
		o.Call, o.Return, o.Revision, o.Term = trafficEnd-time.Second, trafficEnd, 200, 3
	})(ev, b)
}

// twoKeys gives lease 7 a second key, and alters it.
func twoKeys(alter func(*harness.LeaseView)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		o := *b.find(func(o *harness.Operation) bool { return o.Kind == harness.LeaseOp })
		o.Effects = []harness.Effect{{Key: "lease/l0/k1", Lease: 7}}
		b.ack(o)
		for _, l := range []*harness.LeaseView{&ev.LeasesBefore[0], &ev.LeasesAfter[0]} {
			l.Keys = []string{"lease/l0/k0", "lease/l0/k1"}
			l.Found = slices.Clone(l.Keys)
		}
		alter(&ev.LeasesAfter[0])
	}
}

// second is another lease, which is well.
func second(ev *harness.Evidence, _ *book) {
	for _, list := range []*[]harness.LeaseView{&ev.LeasesBefore, &ev.LeasesAfter} {
		l := (*list)[0]
		l.ID, l.Keys, l.Found = 8, []string{"other"}, []string{"other"}
		*list = append(*list, l)
	}
}

var leaseCases = []judged{
	{leases, "honest", nothing, harness.Held},
	{leases, "in another order", twoKeys(func(l *harness.LeaseView) { slices.Reverse(l.Keys) }), harness.Held},

	{leases, "is gone with its key, and cannot have run out", gone, harness.Violated},
	{leases, "the same, and the dump still has the key", lease(ranOut), harness.Violated},
	{leases, "lives and its key is gone", keyless, harness.Violated},
	{leases, "lives and one of two keys is gone", twoKeys(func(l *harness.LeaseView) { l.Keys, l.Found = l.Keys[:1], l.Found[:1] }), harness.Violated},
	{leases, "has run out too early", lease(func(l *harness.LeaseView) { l.Remaining = -time.Second }), harness.Violated},
	{leases, "its key is not in the dump", func(_ *harness.Evidence, b *book) { delete(b.final, "lease/l0/k0") }, harness.Violated},
	{leases, "its key is an older one", func(_ *harness.Evidence, b *book) { b.final["lease/l0/k0"].ModRevision-- }, harness.Violated},
	{leases, "its key carries none", func(_ *harness.Evidence, b *book) { b.final["lease/l0/k0"].Lease = 0 }, harness.Violated},

	{leases, "is gone and had little left", all(short, gone), harness.Inconclusive},
	{leases, "lives, its key is gone and it had little left", all(short, keyless), harness.Inconclusive},
	{leases, "has run out and is about to go", all(short, lease(func(l *harness.LeaseView) { l.Remaining = -time.Second })), harness.Inconclusive},
	{leases, "had as much left as the asking may have taken", all(left(10*time.Second), gone), harness.Inconclusive},
	{leases, "was not there before", all(left(-time.Second), gone), harness.Inconclusive},
	{leases, "its key was put behind the cut", all(lateKey, gone), harness.Inconclusive},
	{leases, "the same, and another lives", all(second, all(lateKey, gone)), harness.Held},
	{leases, "its key was not answered for", all(leaseOp(func(o *harness.Operation) { o.Outcome, o.Effective, o.Revision = harness.Unknown, false, 0 }), gone), harness.Inconclusive},
	{leases, "its key was put after the recovery and is gone", all(anewKey, gone), harness.Violated},
	{leases, "the same, and another lives", all(second, func(_ *harness.Evidence, b *book) { delete(b.final, "g0/writer-0/k0") }, gone), harness.Inconclusive},
	{leases, "is gone and no cut explains the rest", all(func(_ *harness.Evidence, b *book) { delete(b.final, "g0/writer-0/k0") }, gone), harness.Inconclusive},

	{leases, "is gone and its key stays", lease(func(l *harness.LeaseView) { l.Granted, l.Remaining, l.Keys = 0, -time.Second, nil }), harness.Violated},
	{leases, "does not know its key", lease(func(l *harness.LeaseView) { l.Keys = nil }), harness.Violated},
	{leases, "knows another key than it has", lease(func(l *harness.LeaseView) { l.Keys = []string{"lease/l0/other"} }), harness.Violated},
	{leases, "knows a key that is not there", lease(func(l *harness.LeaseView) { l.Found = nil }), harness.Violated},
	{leases, "a second lease of which nobody knew", func(ev *harness.Evidence, _ *book) {
		ev.LeasesAfter = append(ev.LeasesAfter, harness.LeaseView{ID: 8, Remaining: -time.Second, Found: []string{"x"}})
	}, harness.Violated},
	{leases, "none before", func(ev *harness.Evidence, _ *book) { ev.LeasesBefore = nil }, harness.Inconclusive},
	{leases, "not asked for", lease(func(l *harness.LeaseView) { l.ID = 8 }), harness.Inconclusive},
	{leases, "never a key", func(ev *harness.Evidence, b *book) {
		b.ops = slices.DeleteFunc(b.ops, func(o harness.Operation) bool { return o.Kind == harness.LeaseOp })
		for _, l := range []*harness.LeaseView{&ev.LeasesBefore[0], &ev.LeasesAfter[0]} {
			l.Keys, l.Found = nil, nil
		}
	}, harness.Inconclusive},
	{leases, "none at the end", func(ev *harness.Evidence, _ *book) { ev.LeasesAfter = nil }, harness.Inconclusive},
	{leases, "its key was seen only at the end", func(ev *harness.Evidence, _ *book) { ev.LeasesBefore[0].Found = nil }, harness.Held},
	{leases, "is gone and had little left, and another never had a key", all(short, gone, func(ev *harness.Evidence, _ *book) {
		ev.LeasesBefore = append(ev.LeasesBefore, harness.LeaseView{ID: 8})
		ev.LeasesAfter = append(ev.LeasesAfter, harness.LeaseView{ID: 8})
	}), harness.Inconclusive},
	{leases, "a new lease has no key", func(ev *harness.Evidence, _ *book) { ev.LeasesAfter = append(ev.LeasesAfter, harness.LeaseView{ID: 8}) }, harness.Held},
	{leases, "has run out, and does not know its key", all(expired, lease(func(l *harness.LeaseView) { l.Keys = nil })), harness.Violated},
	{leases, "was revoked, and its key stays", all(expired, lease(func(l *harness.LeaseView) { l.Granted = 0 })), harness.Violated},
	{leases, "has run out, and its key went first", all(expired, lease(func(l *harness.LeaseView) { l.Found = nil })), harness.Inconclusive},
	{leases, "its key was first put with another lease", all(keyless, firstPutWith(8)), harness.Inconclusive},
	{leases, "its key was first put without a lease", all(keyless, firstPutWith(0)), harness.Inconclusive},
	{leases, "its key may have got another lease", all(keyless, op(func(o *harness.Operation) { o.Effects[0] = harness.Effect{Key: "lease/l0/k0", Value: 1, Lease: 8} }),
		op(func(o *harness.Operation) { o.Effects[0] = harness.Effect{Key: "lease/l0/k0", Value: 2, Lease: 7} })), harness.Inconclusive},
}

var expired = all(short, lease(func(l *harness.LeaseView) { l.Remaining = -time.Second }))

// firstPutWith adds an earlier put of the leased key, whose outcome is unknown.
func firstPutWith(id int64) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		b.ops = slices.Insert(b.ops, 0, harness.Operation{Kind: harness.LeaseOp, Effects: []harness.Effect{{Key: "lease/l0/k0", Value: 1, Lease: id}}})
	}
}
