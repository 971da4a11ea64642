package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// returnCases have lost hosts that no machine replaced, and that are powered on after the recovery.
func returnCases() []judged {
	unharmed, oneCluster := check.DeadStayOut{OnlyHarm: true}, check.NoSplitBrain{}
	neverStarted := back(func(t *harness.TrialRecord) { t.Return.Dead[1].Starts = 0 })
	foreignWrites := apartAnd(func(t *harness.TrialRecord) { t.Return.Copies[0].Foreign = 7 })
	return []judged{
		{unharmed, "only harm: refused", deadReturn, harness.Held},
		{unharmed, "only harm: they serve apart", back(apart), harness.Held},
		{unharmed, "only harm: a member holds what was written through them", foreignWrites, harness.Violated},
		{unharmed, "only harm: a member no longer answers", back(m1FallsSilent), harness.Violated},
		{unharmed, "only harm: a write is not acknowledged", back(func(t *harness.TrialRecord) { t.Acked = 0 }), harness.Violated},
		{unharmed, "only harm: one did not start", neverStarted, harness.Inconclusive},
		{unharmed, "only harm: a member was not read", back(func(t *harness.TrialRecord) { t.Return.Copies = nil }), harness.Inconclusive},
		{unharmed, "only harm: not tried", back(notRun), harness.Inconclusive},

		{oneCluster, "refused", deadReturn, harness.Held},
		{oneCluster, "they serve apart", back(apart), harness.Violated},
		{oneCluster, "they serve, and harm the recovered cluster", foreignWrites, harness.Violated},
		{oneCluster, "one did not start", neverStarted, harness.Inconclusive},
		{oneCluster, "not tried", back(notRun), harness.Inconclusive},
	}
}
