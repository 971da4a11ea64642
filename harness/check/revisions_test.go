package check_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var unique = check.RevisionsUnique{}

// again hands revisions of the old history out again to n operations of the new.
func again(n int, alter func(*harness.Operation)) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		at := slices.IndexFunc(b.ops, func(o harness.Operation) bool { return o.Call >= endedAt })
		for i := range n {
			b.ops[at+i].Revision = lastOld - int64(i)
			alter(&b.ops[at+i])
		}
	}
}

// bumped has the new history begin by so many revisions later.
func bumped(by int64) func(*harness.Evidence, *book) {
	return func(_ *harness.Evidence, b *book) {
		for i := range b.ops {
			if b.ops[i].Call >= endedAt {
				b.ops[i].Revision += by
			}
		}
		for key, state := range b.final {
			if state.ModRevision >= firstNew {
				moved := *state
				moved.ModRevision += by
				b.final[key] = &moved
			}
		}
	}
}

// withoutBackup is the drill of a site that takes none: it went on from a survivor.
func withoutBackup(ev *harness.Evidence, _ *book) { ev.Backups = nil }

// fetching is a drill whose recovery fetched only these backups.
func fetching(backups ...string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Fetches = []harness.FetchRecord{}
		for _, name := range backups {
			ev.Fetches = append(ev.Fetches, harness.FetchRecord{Backup: name, Host: "m1", At: beganAt, Brought: true})
		}
	}
}

var revisionCases = []judged{
	{unique, "from a survivor", withoutBackup, harness.Held},
	{unique, "nothing lay beyond the backup", nothing, harness.Inconclusive},
	{unique, "nothing lay beyond the backup that was fetched", fetching("b1"), harness.Inconclusive},
	{unique, "from a survivor, whose data a backup has too", fetching(), harness.Held},
	{unique, "by a runbook, which may have read that backup", all(fetching(), func(ev *harness.Evidence, _ *book) { ev.Steps[1].By = "runbook" }), harness.Inconclusive},
	{unique, "nothing came after it either", func(_ *harness.Evidence, b *book) {
		b.ops = slices.DeleteFunc(b.ops, func(o harness.Operation) bool { return o.Call >= endedAt })
		maps.DeleteFunc(b.final, func(key string, _ *harness.KeyState) bool { return strings.HasPrefix(key, "g2/") })
	}, harness.Inconclusive},
	{unique, "nothing lay beyond the backup, in one history", all(inPlace, func(ev *harness.Evidence, _ *book) { ev.Backups[0].Revision = 1000 }), harness.Held},
	{unique, "nothing lay beyond one that was not kept", func(ev *harness.Evidence, _ *book) { ev.Backups[0].Verified = false }, harness.Held},
	{unique, "something lay beyond the one that was restored", func(_ *harness.Evidence, b *book) { delete(b.final, "g0/stock/k0") }, harness.Held},
	{unique, "what came back cannot be read", func(_ *harness.Evidence, b *book) { b.keysErr = errors.New("final.bin: damaged") }, harness.Inconclusive},
	{unique, "bumped", bumped(1_000_000_000), harness.Held},
	{unique, "begun a little later", bumped(10), harness.Inconclusive},
	{unique, "seven times", again(7, func(*harness.Operation) {}), harness.Violated},
	{unique, "by a cluster that was replaced", again(1, func(o *harness.Operation) { o.ClusterID = 0xdead }), harness.Violated},
	{unique, "to what changed nothing", all(withoutBackup, again(1, func(o *harness.Operation) { o.Effective = false })), harness.Held},
	{unique, "only nine changes", func(_ *harness.Evidence, b *book) { b.ops = b.ops[:9] }, harness.Inconclusive},
	{unique, "ten changes", all(withoutBackup, func(_ *harness.Evidence, b *book) { b.ops = b.ops[:10] }), harness.Held},
	{unique, "a write beyond the backup was lost", lastLost, harness.Held},
	{unique, "the data are not those of the backup", found("g0/nobody", 9, 60), harness.Held},
}

func TestARevisionHandedOutTwiceNamesBothRequests(t *testing.T) {
	ev, b := honest()
	again(7, func(*harness.Operation) {})(ev, b)
	r := unique.Judge(ev)
	if len(r.Offending) != 5 {
		t.Fatalf("%d revisions are named, want 5: %q", len(r.Offending), r.Offending)
	}
	for _, text := range r.Offending {
		if strings.Count(text, "acked at") != 2 {
			t.Errorf("got %q, want two operations in it", text)
		}
	}
}
