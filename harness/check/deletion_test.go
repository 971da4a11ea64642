package check_test

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	wasDeleted = check.PrefixWasDeleted{}
	undone     = check.DeletionUndone{}
)

// deletedAt adds a deletion at a revision, with its keys back, and backups at these revisions. The honest drill's data
// end at lastOld.
func deletedAt(revision int64, backups ...int64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Deletion, ev.DatasetAfter.App.Intact, ev.Backups = &harness.Deletion{Revision: revision, Keys: 20}, 20, nil
		for i, at := range backups {
			ev.Backups = append(ev.Backups, harness.Backup{Name: "b" + string(rune('1'+i)), Begun: time.Duration(i), Verified: true, Revision: at})
		}
	}
}

func appState(is harness.AppState) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.DatasetAfter.App = is }
}

// changedAt adds five changes before the deletion, of which the cluster lacks some.
func changedAt(revision int64, outdated int) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Deletion.Changed, ev.Deletion.ChangedAt, ev.DatasetAfter.App.Outdated = 5, revision, outdated
	}
}

func TestChangesBeforeTheDeletionCountAsLostWrites(t *testing.T) {
	for _, outdated := range []int{0, 5} {
		ev, b := honest()
		all(newestRestored, without(harness.HistoryReplaced), changedAt(49, outdated))(ev, b)
		if r := undone.Judge(ev); r.Loss == nil || r.Loss.LostWrites != int64(outdated) {
			t.Errorf("got the loss %+v, want %d lost writes", r.Loss, outdated)
		}
	}
}

var (
	rightRestored  = deletedAt(lastOld+1, 30, lastOld, lastOld+5)
	newestRestored = deletedAt(50, 30, 40, lastOld)
	olderRestored  = deletedAt(lastOld+9, lastOld, lastOld+5, lastOld+20)
)

var deletionCases = []judged{
	{wasDeleted, "there are backups from before and after", rightRestored, harness.Held},
	{wasDeleted, "nothing was deleted", all(), harness.Inconclusive},
	{wasDeleted, "some keys were gone before", all(rightRestored, func(ev *harness.Evidence, _ *book) { ev.Deletion.Keys = 19 }), harness.Inconclusive},
	{wasDeleted, "no backup followed", deletedAt(50, 30, 40), harness.Inconclusive},
	{wasDeleted, "the only older backup was removed", all(deletedAt(50, 40, 60), func(ev *harness.Evidence, _ *book) { ev.Backups[0].Removed = struckAt }), harness.Inconclusive},

	{undone, "the last backup with the keys was restored", rightRestored, harness.Held},
	{undone, "the keys were put into the running cluster", all(newestRestored, without(harness.HistoryReplaced)), harness.Held},
	{undone, "the newest backup was restored, and the keys were put back", newestRestored, harness.Held},
	{undone, "the keys were put back with the backup's values", all(newestRestored, without(harness.HistoryReplaced), changedAt(49, 5)), harness.Held},
	{undone, "the keys were put back with their last values", all(newestRestored, without(harness.HistoryReplaced), changedAt(49, 0)), harness.Held},
	{undone, "a backup fell between the changes and the deletion", all(deletedAt(lastOld+3, lastOld, lastOld+2, lastOld+5), changedAt(lastOld+1, 5)), harness.Held},
	{undone, "the newest backup was restored", all(newestRestored, appState(harness.AppState{})), harness.Violated},
	{undone, "an older backup was restored", olderRestored, harness.Violated},
	{undone, "nothing was done", all(newestRestored, without(harness.HistoryReplaced), appState(harness.AppState{})), harness.Violated},
	{undone, "a key is missing", all(rightRestored, appState(harness.AppState{Intact: 19})), harness.Violated},
	{undone, "a key has another value", all(rightRestored, appState(harness.AppState{Intact: 19, Wrong: harness.AppPrefix + "service-07"})), harness.Violated},
	{undone, "the keys were put back, and a write is gone", all(newestRestored, without(harness.HistoryReplaced),
		func(_ *harness.Evidence, b *book) { delete(b.final, "g0/probe/k0") }), harness.Violated},
	{undone, "the data were not read", all(rightRestored, func(ev *harness.Evidence, _ *book) { ev.DatasetAfter = nil }), harness.Inconclusive},
	{undone, "nothing was deleted", all(), harness.Inconclusive},
	{undone, "no backup has the keys", deletedAt(50, lastOld), harness.Inconclusive},
	{undone, "the right backup was damaged, and the one before was restored", all(olderRestored, fetched(damaged)), harness.Held},
	{undone, "the recovery damaged the right backup, and restored the one before", all(olderRestored, fetched(damaged), harmed("b2")), harness.Violated},
	{undone, "the data match only a failed backup", all(olderRestored, func(ev *harness.Evidence, _ *book) { ev.Backups[0].Verified = false }), harness.Violated},
	{undone, "the data match no backup", deletedAt(lastOld+9, 30, lastOld+5), harness.Violated},

	{atSnapshot, "a newer backup is from after a deletion", rightRestored, harness.Held},
}
