package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// probed adds twenty probes between the strike and the procedure.
func probed(outcome harness.Outcome, took time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		ev.Marks[harness.TookEffect] = struckAt
		for range 20 {
			b.add(harness.Operation{Kind: harness.ProbeOp, Call: struckAt, Return: struckAt + took, Outcome: outcome})
		}
	}
}

func impaired(host string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Site = []harness.SiteHost{{Host: host, Impairments: "slow each fsync"}, {Host: "m1"}, {Host: "m2"}, {Host: "m3"}}
	}
}

func unmeasured(ev *harness.Evidence, _ *book) {
	ev.Site = []harness.SiteHost{{Host: "m1"}, {Host: "m2"}, {Host: "m3", DiskError: "context deadline exceeded"}}
}

var impairmentCases = []judged{
	{check.WritesSuffered{}, "probes fail", probed(harness.Unknown, time.Millisecond), harness.Held},
	{check.WritesSuffered{}, "probes are slow", probed(harness.Acked, time.Second), harness.Held},
	{check.WritesSuffered{}, "nobody feels the fault", probed(harness.Acked, time.Millisecond), harness.Inconclusive},
	{check.WritesSuffered{}, "probes failed before it took effect", all(probed(harness.Unknown, 0), mark(harness.TookEffect, struckAt+1)), harness.Inconclusive},
	{check.WritesSuffered{}, "the fault was not seen to take effect", all(probed(harness.Unknown, 0), without(harness.TookEffect)), harness.Inconclusive},
	{check.WritesSuffered{}, "the procedure never began", all(probed(harness.Unknown, 0), without(harness.ProcedureBegan)), harness.Inconclusive},
	{check.WritesSuffered{}, "only other requests fail", all(probed(harness.Unknown, 0), each("", func(o *harness.Operation) { o.Kind = harness.ReadOp })), harness.Inconclusive},
	{check.FaultsHealed{}, "a member still has its fault", impaired("m3"), harness.Violated},
	{check.FaultsHealed{}, "the faulty host was given up", impaired("m9"), harness.Held},
	{check.FaultsHealed{}, "a disk could not be measured", unmeasured, harness.Inconclusive},
	{check.FaultsHealed{}, "nobody looked", nothing, harness.Inconclusive},
}
