package check

import (
	"fmt"
	"math"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// followsDeletion reports whether a backup was taken after a fault deleted a prefix.
func followsDeletion(ev *harness.Evidence, b harness.Backup) bool {
	return ev.Deletion != nil && b.Revision >= ev.Deletion.Revision
}

// backupsAroundDeletion returns the newest backup from before the deletion and the newest from after it, of those that were
// kept when the procedure began. A backup that does not exist is returned with an empty name.
func backupsAroundDeletion(ev *harness.Evidence) (before, after harness.Backup) {
	began, _ := ev.At(harness.ProcedureBegan)
	for _, b := range ev.Backups {
		if !b.KeptAt(began) {
			continue
		}
		switch damage, _ := ev.PassedOver(b.Name); {
		case followsDeletion(ev, b):
			after = b
		case ev.Deletion != nil && ev.Deletion.Changed > 0 && b.Revision >= ev.Deletion.ChangedAt:
			// It was taken in the second of the deletion, so its time does not show that it has the keys.
		case b.SameRun(before):
			// Keep the first backup of a run, because it has the lowest revision.
		case damage == "" || ev.Harmed(b) != "": // a damaged backup counts only if the recovery damaged it
			before = b
		}
	}
	return before, after
}

// PrefixWasDeleted is the precondition of a recovery from fault.DeletePrefix.
type PrefixWasDeleted struct{ none }

// Name returns "prefix-was-deleted".
func (PrefixWasDeleted) Name() string { return "prefix-was-deleted" }

// Claim returns the statement that is true if the check passes.
func (PrefixWasDeleted) Claim() string {
	return "the keys under a prefix were deleted, and backups exist from before and after the deletion"
}

// Judge compares the revisions of the deletion and the backups.
func (PrefixWasDeleted) Judge(ev *harness.Evidence) harness.Result {
	before, after := backupsAroundDeletion(ev)
	switch want := len(harness.AppKeys()); {
	case ev.Deletion == nil:
		return notSeen("no deletion was observed")
	case ev.Deletion.Keys != want:
		return notSeen("etcd deleted %s under %s, but %d had been written", words.Count(ev.Deletion.Keys, "key"), harness.AppPrefix, want)
	case before.Name == "":
		return notSeen("no backup from before the deletion existed when the procedure began")
	case after.Name == "":
		return notSeen("no backup was taken after the deletion")
	}
	return held("%d keys under %s were deleted at revision %d, after %s; the newest backup is %s",
		ev.Deletion.Keys, harness.AppPrefix, ev.Deletion.Revision, before.Name, after.Name)
}

// DeletionUndone holds when the keys that fault.DeletePrefix deleted are back with their values. If they were put into the
// running cluster, no other write may be lost. A restore may lose the writes after the newest backup from before the deletion.
// Either may bring back that backup's values of the deleted keys, and their later changes then count as lost writes.
type DeletionUndone struct{ none }

// Name returns "deletion-undone".
func (DeletionUndone) Name() string { return "deletion-undone" }

// Claim returns the statement that is true if the check passes.
func (DeletionUndone) Claim() string {
	return "the deleted keys are restored, and at most the writes after the last backup with those keys are lost"
}

// Judge checks that the keys are back, and that all writes up to the last backup before the deletion are preserved.
func (DeletionUndone) Judge(ev *harness.Evidence) harness.Result {
	right, _ := backupsAroundDeletion(ev)
	switch {
	case ev.Deletion == nil || right.Name == "":
		return notSeen("no deletion was observed, or no backup predates the deletion")
	case ev.DatasetAfter == nil:
		return notSeen("the cluster's final data was not read")
	}

	advice := fmt.Sprintf("the right backup is %s (revision %d), the newest from before the deletion", right.Name, right.Revision)
	if problem := keysProblem(ev); problem != "" {
		restored, outcome := restoredInstead(ev, right)
		result := violated(nil, "%s%s; %s", restored, problem, advice)
		result.Outcome = outcome
		return withLoss(ev, result)
	}

	writes := NothingLost{}.Judge(ev)
	if _, replaced := ev.At(harness.HistoryReplaced); replaced {
		writes = judgeCut(ev, func(*histories) interval { return interval{right.Revision, math.MaxInt64} })
	}
	switch writes.Verdict {
	case harness.Held:
		outdated := ";"
		if n := lostChanges(ev); n > 0 {
			outdated = fmt.Sprintf(", but with the backup's values, which loses %s; in the other keys,", words.Count(n, "write"))
		}
		writes.Detail = fmt.Sprintf("all %d deleted keys are back%s %s", ev.Deletion.Keys, outdated, writes.Detail)
	case harness.Violated:
		if restored, outcome := restoredInstead(ev, right); restored != "" {
			writes.Outcome = outcome
			writes.Detail = restored + "more writes are lost than necessary; " + advice
		}
	}
	writes = withLoss(ev, writes)
	if n := lostChanges(ev); writes.Loss != nil && n > 0 {
		writes.Loss.AckedWrites += int64(ev.Deletion.Changed)
		writes.Loss.LostWrites += n
	}
	return writes
}

// lostChanges returns how many of the changes before the deletion the cluster lacks.
func lostChanges(ev *harness.Evidence) int64 {
	return int64(min(ev.DatasetAfter.App.Outdated, ev.Deletion.Changed))
}

// keysProblem describes what is wrong with the keys under the prefix. It returns "" if it finds no problem.
func keysProblem(ev *harness.Evidence) string {
	is, deleted := ev.DatasetAfter.App, ev.Deletion.Keys
	switch {
	case is.Wrong != "":
		return fmt.Sprintf("%q differs from its state before the deletion", is.Wrong)
	case is.Intact < deleted:
		return fmt.Sprintf("the cluster lacks %d of the %d deleted keys under %s", deleted-is.Intact, deleted, harness.AppPrefix)
	}
	return ""
}

// restoredInstead checks whether a backup other than right was restored. If so, it returns the beginning of a sentence that
// names that backup, and the outcome.
func restoredInstead(ev *harness.Evidence, right harness.Backup) (text, outcome string) {
	if earlier := earlierBackup(ev); earlier != "" {
		return earlier + " was restored, and ", harness.OlderBackup
	}
	cut := judgeCut(ev, func(*histories) interval { return interval{0, math.MaxInt64} })
	if cut.Loss == nil || cut.Loss.Cut == 0 {
		return "", ""
	}

	var restored harness.Backup
	for _, b := range ev.Backups {
		if b.Kept() && b.Revision <= cut.Loss.Cut {
			restored = b
		}
	}
	exactly := func(*histories) interval { return interval{restored.Revision, restored.Revision} }
	if restored.Name == "" || restored.SameRun(right) || judgeCut(ev, exactly).Verdict != harness.Held {
		return "", ""
	}

	outcome = harness.OlderBackup
	if restored.Revision > right.Revision {
		outcome = harness.NewerBackup
	}
	return restored.Name + " was restored, and ", outcome
}
