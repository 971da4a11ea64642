package extract

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// mismatch is the error for a backup that does not precede the second snapshot, or the deletion.
type mismatch struct{ error }

func (m mismatch) Unwrap() error { return m.error }

func mismatched(advice, format string, args ...any) error {
	return mismatch{hint.Add(fmt.Errorf(format, args...), "%s", advice)}
}

// checkSnapshots requires that the second snapshot is a later state of the backup's cluster.
func (x *extraction) checkSnapshots() error {
	const restored = "If the cluster was restored from a backup since, pass --restored-since"
	backup, against := x.backup, x.against
	switch {
	case x.DeletedAt > against.Revision:
		return hint.Add(fmt.Errorf("--deleted-at: %s ends at revision %d, before %d", against.Name, against.Revision, x.DeletedAt),
			"pass a snapshot from after the deletion as --against")
	case x.RestoredSince:
		return nil
	case !shareMember(backup.facts, against.facts):
		return mismatched("pass two snapshots of one cluster. "+restored,
			"--against is of another cluster: it has no member with the ID and the name of one in the backup (backup: %s; against: %s)", backup.Snapshot, against.Snapshot)
	case against.Revision < backup.Revision:
		return mismatched("pass the older snapshot as BACKUP, and the newer one as --against. "+restored,
			"--against is older than the backup: %s has revision %d, and %s has %d", against.Name, against.Revision, backup.Name, backup.Revision)
	case x.DeletedAt > 0 && x.DeletedAt <= backup.Revision:
		return mismatched("pass a backup from before the deletion", "--deleted-at: %s has revision %d, so it is not from before %d", backup.Name, backup.Revision, x.DeletedAt)
	}
	for old, now := range pairs(backup.keys, against.keys) {
		if !x.agree(old, now) {
			return mismatched("pass two snapshots of one cluster. "+restored,
				"--against has another history than the backup: at revision %d, %s differs in %s and %s", backup.Revision, shown(keyName(old, now)), backup.Name, against.Name)
		}
	}
	return nil
}

// shareMember reports whether two snapshots have a member in common, or one has removed a member of the other. etcd derives the
// first IDs from the peer URLs and the token, so the names must overlap too. A snapshot without members fits any cluster.
func shareMember(a, b dataset.Facts) bool {
	return len(a.Members) == 0 || len(b.Members) == 0 ||
		(overlap(a.MemberIDs, b.MemberIDs) && overlap(a.Members, b.Members)) ||
		overlap(a.MemberIDs, b.RemovedIDs) || overlap(b.MemberIDs, a.RemovedIDs)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// agree reports whether a key of the backup fits what the second snapshot's history has at the backup's revision.
func (x *extraction) agree(old, history *dataset.Key) bool {
	then := history
	for then != nil && then.Modified > x.backup.Revision {
		then = then.Previous
	}
	if then == nil || (then.Deleted != 0 && then.Deleted <= x.backup.Revision) {
		return old == nil || x.against.facts.Compacted > x.backup.Revision
	}
	return old != nil && old.Modified == then.Modified && bytes.Equal(x.value(old), x.value(then))
}
