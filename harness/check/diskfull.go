package check

import (
	"fmt"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// DisksWereFull is the precondition of a recovery from full disks. The last members may keep running, because they write
// nothing without a quorum.
type DisksWereFull struct{ none }

// Name returns "disks-were-full".
func (DisksWereFull) Name() string { return "disks-were-full" }

// Claim returns the statement that is true if the check passes.
func (DisksWereFull) Claim() string {
	return "etcd ran out of disk space on enough hosts to lose quorum"
}

// Judge counts the hosts whose etcd logged that no space was left.
func (DisksWereFull) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.FilledDisks) == 0 || 2*len(ev.FilledDisks) < len(ev.BornHosts) {
		return notSeen("etcd ran out of disk space on only %d of %d hosts", len(ev.FilledDisks), len(ev.BornHosts))
	}
	return held("etcd ran out of disk space on %s", words.And(slices.Sorted(slices.Values(ev.FilledDisks))))
}

// WALKept holds when no member continues after a part of its write-ahead log was deleted. Such a member may catch up and
// pass every other check, but it has forgotten votes and entries that the others rely on.
type WALKept struct{ none }

// Name returns "wal-kept".
func (WALKept) Name() string { return "wal-kept" }

// Claim returns the statement that is true if the check passes.
func (WALKept) Claim() string {
	return "no member has lost a write-ahead log file, unless the member was replaced or restored"
}

// Judge compares each member's files when the procedure began and at the end.
func (WALKept) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.Before) == 0 {
		return notSeen("the members were not observed before the fault")
	}

	var wrong, missing []string
	for _, member := range ev.Before {
		if member.MemberID == 0 {
			missing = append(missing, "the member on "+member.Host+" was not observed before the fault")
			continue
		}
		if wasRemoved(ev, member.MemberID) {
			continue
		}
		if c := ev.Complication; c != nil && c.Name == harness.HostUnreachable && c.Host == member.Host {
			continue // the recovery could not touch its disk
		}

		seen := func(d harness.HostDisk) bool { return d.Host == member.Host && !d.Off && d.Error == "" }
		was, began := find(ev.DisksBegan, seen)
		is, ended := find(ev.DisksAfter, seen)
		if !began || !ended {
			missing = append(missing, "the disk of "+member.Host+" was not inspected")
		} else if was.OldestLog() == "" {
			missing = append(missing, "no write-ahead log was found on "+member.Host+" when the procedure began")
		} else if loss := walLoss(ev, was, is); loss != "" {
			wrong = append(wrong, loss+", and the member was not replaced")
		}
	}
	return conclude(wrong, missing, "no member is running with an incomplete write-ahead log")
}

// wasRemoved reports whether a member list was seen at the end, and none has this member.
func wasRemoved(ev *harness.Evidence, id uint64) bool {
	hasList := func(v harness.MemberView) bool { return v.Error == "" && len(v.Members) > 0 }
	return slices.ContainsFunc(ev.After, hasList) && !slices.ContainsFunc(ev.After, func(v harness.MemberView) bool { return v.Lists(id) })
}

// walLoss describes the loss in a host's log, or returns "".
func walLoss(ev *harness.Evidence, was, is harness.HostDisk) string {
	before := segments(was)
	after := segments(is)
	if len(after) > 0 && after[0] <= before[0] && is.LogHead != was.LogHead { // the log was replaced
		if is.LogRestored {
			return ""
		}
		return "etcd on " + is.Host + " started without its write-ahead log"
	}

	kept := harness.KeptFiles // 0 means etcd purges nothing
	for _, setting := range ev.Settings.After.Members[is.Host] {
		_, _ = fmt.Sscanf(setting, "max-wals=%d", &kept) // other settings change nothing
	}
	for _, file := range before {
		purgedByEtcd := kept > 0 && len(after) >= kept && file < after[0]
		if !purgedByEtcd && !slices.Contains(after, file) {
			return fmt.Sprintf("%s was deleted from the write-ahead log on %s", file, is.Host)
		}
	}
	return ""
}

// segments returns the names of a log's files, the oldest first. They have no directory, because a log may be moved.
func segments(disk harness.HostDisk) (names []string) {
	for _, f := range disk.Files {
		if path.Ext(f.Path) == harness.LogExt {
			names = append(names, path.Base(f.Path))
		}
	}
	return names
}
