package extract

import (
	"bytes"
	"cmp"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// fate is what has happened to a key since the backup. Each of its versions may be nil.
type fate struct {
	backup *dataset.Key
	now    *dataset.Key // in the second snapshot
	last   *dataset.Key // before its deletion; if now is set too, the key was created again

	deletedAt int64 // the revision at which its deletion began; 0 if the history does not show it
}

// isFromBackup reports whether the last value is the backup's, because the history has none.
func (f fate) isFromBackup() bool { return f.last != nil && f.last == f.backup }

func keyName(old, history *dataset.Key) string { return cmp.Or(old, history).Name }

// current returns the version that the second snapshot serves, or nil.
func current(history *dataset.Key) *dataset.Key {
	if history == nil || history.Deleted != 0 {
		return nil
	}
	return history
}

// trace follows a key from the backup through the history of the second snapshot. If the key was deleted several times, it takes the
// last deletion, or that of the key which existed before the revision began. isGoing counts the current version as deleted.
func (x *extraction) trace(old, history *dataset.Key, began int64, isGoing bool) fate {
	f := fate{backup: old, now: current(history)}
	var ended *dataset.Key
	if isGoing {
		ended = f.now
		f.now = nil
	}
	if f.now != nil && (f.now.Created < began || (old != nil && old.Created == f.now.Created)) {
		return f
	}
	for v := history; v != nil && (ended == nil || (began > 0 && ended.Created >= began)); v = v.Previous {
		if v.Deleted > x.backup.Revision {
			ended = v
		}
	}
	if ended == nil {
		f.last = old
		return f
	}

	f.deletedAt = cmp.Or(ended.Deleted, x.against.Revision)
	f.last = ended
	for x.isDeleting(f.last) {
		f.deletedAt = f.last.Modified
		if previous := f.last.Previous; previous == nil || previous.Created != ended.Created {
			f.last = cmp.Or(old, f.last) // the earlier versions are compacted
			break
		}
		f.last = f.last.Previous
	}
	if compacted := x.against.facts.Compacted; old != nil && ended.Created >= began && began > 0 && began <= compacted {
		f.last = old // the history has only a successor
		f.deletedAt = 0
	}
	return f
}

// deletion decides which of the deleted keys come back.
type deletion struct {
	began     int64          // the revision of --deleted-at or of the namespace's deletion, or 0
	revisions map[int64]bool // at which keys of the backup were deleted
}

// note must see every key before reasonToLeaveOut is called.
func (d *deletion) note(f fate) {
	if d.revisions == nil {
		d.revisions = map[int64]bool{}
	}
	if f.backup != nil && f.now == nil && !f.last.Leased {
		d.revisions[f.deletedAt] = true
	}
}

// reasonToLeaveOut returns "" if the history of a deleted key lets it come back.
func (x *extraction) reasonToLeaveOut(d deletion, f fate) Reason {
	wentSince := d.began > 0 && f.deletedAt >= d.began && f.last.Created < d.began
	switch {
	case f.last.Leased && !x.IncludeLeased:
		return Leased
	case wentSince:
		return ""
	case x.DeletedAt == 0 && (f.backup != nil || d.revisions[f.deletedAt]):
		return ""
	case x.DeletedAt == 0 || f.deletedAt >= x.DeletedAt:
		return Separate
	case f.deletedAt == 0 && x.DeletedAt <= x.against.facts.Compacted:
		return ""
	}
	return Earlier
}

// entryFor returns the entry of a deleted key, without its name and its values.
func (x *extraction) entryFor(f fate, reason Reason) Entry {
	e := Entry{LeftOut: reason, DeletedAt: f.deletedAt}
	switch {
	case x.To == nil:
	case f.isFromBackup():
		e.Origin = FromBackup
	case f.backup == nil:
		e.Origin = CreatedSince
	case f.backup.Modified != f.last.Modified && !bytes.Equal(x.value(f.backup), x.value(f.last)):
		e.Origin = ChangedSince
	}
	return e
}

// warnOfCompaction says how many values may be outdated.
func (x *extraction) warnOfCompaction() {
	n := 0
	for _, e := range x.Entries {
		if e.Origin == FromBackup && e.LeftOut == "" {
			n++
		}
	}
	why := "does not have their deletion"
	if x.against.facts.Compacted > x.backup.Revision {
		why = "is compacted up to revision " + words.Number(x.against.facts.Compacted)
	}
	if n > 0 {
		x.warn("the values of %s are those of the backup, because the history of --against %s. What was changed or created between the backup and the deletion is lost",
			words.Count(n, x.Unit), why)
	}
}

// largestDeletion returns the revision up to a limit at which most of the missing keys were deleted, and their number.
func (x *extraction) largestDeletion(limit int64) (revision int64, keys int) {
	counts := map[int64]int{}
	for _, k := range x.against.keys {
		if k.Deleted == 0 || k.Deleted > limit || k.Leased {
			continue
		}
		counts[k.Deleted]++
		if n := counts[k.Deleted]; n > keys || (n == keys && k.Deleted > revision) {
			revision = k.Deleted
			keys = n
		}
	}
	return revision, keys
}
