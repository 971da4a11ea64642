package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func walDeleted(d *drill) *mistake {
	for _, was := range d.DisksBegan {
		is := lists.Find(d.DisksAfter, func(is harness.HostDisk) bool { return is.Host == was.Host && !is.Off && is.Error == "" })
		if is == nil || is.LogRestored {
			continue
		}
		if is.LogHead == was.LogHead && countLogFiles(*is) >= countLogFiles(was) {
			continue
		}
		if len(d.FilledDisks) == 0 && d.struck(was.Host) { // the disaster had damaged this log
			if !d.oldMemberListed(was.Host) {
				continue
			}
			return d.damagedLogDeleted(was.Host)
		}
		return &mistake{
			fmt.Sprintf("etcd's write-ahead log on %s was deleted: it is part of the member's data, not a log file.", was.Host),
			"Do not delete files in etcd's data directory. A member that has lost its write-ahead log must be replaced.",
			cmp.Or(lastOf(d.on(was.Host), all(removes, mentions("wal"))), d.wiper(was.Host), d.lineOf(d.effect(was.Host, harness.ObjectData, harness.ChangeModified), removes)),
		}
	}
	return nil
}

// damagedLogDeleted describes the removal of a damaged log whose member was kept.
func (d *drill) damagedLogDeleted(host string) *mistake {
	return d.notRemoved(host, &mistake{
		fmt.Sprintf("The damaged write-ahead log on %s was removed, but its old member was not removed and added again.", host),
		replaceMember, cmp.Or(d.wiper(host), lastOf(d.on(host), removes)),
	})
}

// damagedLogRewritten detects a member that serves under its old ID, although its log was too damaged to start.
func damagedLogRewritten(d *drill) *mistake {
	for _, host := range d.hosts(d.struck) {
		wasDamaged := slices.ContainsFunc(d.Exits, func(e harness.HostExit) bool { return e.Host == host && showsDamagedLog(e) })
		keptID := viewOf(d.After, host).MemberID == viewOf(d.Before, host).MemberID
		if wasDamaged && d.serves(host) && keptID {
			return d.notRemoved(host, &mistake{
				fmt.Sprintf("The damaged write-ahead log on %s was truncated or replaced, but its old member was not removed and added again.", host),
				replaceMember, cmp.Or(d.restoreOn(host), d.wiper(host), d.starter(host)),
			})
		}
	}
	return nil
}

// showsDamagedLog looks for ErrCRCMismatch of etcd's walpb.
func showsDamagedLog(e harness.HostExit) bool { return strings.Contains(e.Words, "crc mismatch") }

// damagedLogKept detects a member whose etcd still exits because the disaster has damaged its log.
func damagedLogKept(d *drill) *mistake {
	stoppedAtStart := d.failure != nil && d.failure.line != nil && starts(d.failure.line)
	if !d.Procedure.Completed && !stoppedAtStart && !d.failedWaiting() {
		return nil
	}
	for _, host := range d.hosts(d.struck) {
		exit := last(d.Exits, func(e harness.HostExit) bool { return e.Host == host && e.Words != "" })
		isDamaged := exit != nil && showsDamagedLog(*exit)
		if isDamaged && !d.serves(host) && d.hasOldData(host) && d.oldMemberListed(host) {
			return d.notRemoved(host, &mistake{
				fmt.Sprintf("%s still has its damaged write-ahead log, which no restart repairs.", host), replaceMember, lastOf(d.on(host), starts),
			})
		}
	}
	return nil
}

func countLogFiles(disk harness.HostDisk) int {
	return lists.Count(disk.Files, func(f harness.DiskFile) bool { return strings.HasSuffix(f.Path, harness.LogExt) })
}

func diskStillFull(d *drill) *mistake {
	h := lists.Find(d.Site, func(h harness.SiteHost) bool { return h.Impairments != "" })
	if h == nil || len(d.FilledDisks) == 0 || (d.stuckInStart() && d.failure.Host != h.Host) {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The recovery did not remove the files that fill the disk of %s: %s", h.Host, quote(h.Impairments)),
		"Find the large files with du, and free at least 10% of the disk on every host before etcd restarts.", lastOf(d.on(h.Host), removes),
	}
}

func alarmLeft(d *drill) *mistake {
	v := lists.Find(d.After, func(v harness.MemberView) bool { return len(v.Alarms) > 0 })
	if v == nil {
		return nil
	}
	alarm, _, _ := strings.Cut(v.Alarms[0], " ")
	m := &mistake{
		text:   fmt.Sprintf("The alarm %s is still raised, so etcd refuses writes.", alarm),
		remedy: "Fix the cause of the alarm (for NOSPACE, compact and defragment every member), then run etcdctl alarm disarm.",
	}
	return d.unlessTried(m, lastOf(d.lines, runs("alarm disarm")))
}

// largestDatabase explains why the largest database still fills its quota.
func largestDatabase(d *drill) *mistake {
	if len(d.After) == 0 {
		return nil
	}
	v := slices.MaxFunc(d.After, func(a, b harness.MemberView) int { return cmp.Compare(a.DBSize, b.DBSize) })
	compaction := lastOf(d.lines, runs("compact", "compaction"))
	if 2*v.DBInUse < v.DBSize {
		m := &mistake{
			fmt.Sprintf("The database on %s was not defragmented after the compaction, so its free pages still fill the quota.", v.Host),
			"Run etcdctl defrag --cluster after the compaction, and then disarm the alarm.", lastOf(d.lines, runs("defrag")),
		}
		return d.unlessTried(m, lastOf(d.after(compaction), all(runs("defrag"), has("--cluster"))))
	}
	m := &mistake{
		fmt.Sprintf("The keys and their history on %s still fill the quota, so etcd will soon refuse writes again.", v.Host),
		"Compact, defragment every member, and only then disarm the alarm; or raise quota-backend-bytes.",
		cmp.Or(d.setter(v.Host, "quota-backend-bytes"), lastOf(d.lines, runs("alarm disarm"))),
	}
	return d.unlessTried(m, compaction)
}

// faultLeft detects a partition or a slow disk that is still in force on a member's host.
func faultLeft(d *drill) *mistake {
	h := lists.Find(d.Site, func(h harness.SiteHost) bool { return h.Impairments != "" && d.memberOn(h.Host) != nil })
	if h == nil || d.Complication != nil {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The recovery did not repair the fault on %s: %s", h.Host, quote(h.Impairments)),
		"Run etcdctl endpoint status on each member to find the slow or unreachable member, and repair or replace its host.",
		lastOf(d.lines, runs("host heal")),
	}
}
