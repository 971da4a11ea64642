package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

const keepDataFiles = "Do not delete files in etcd's data directory. A member that has lost such a file must be replaced or restored."

// dataFilesDeleted detects a member that cannot start because files were deleted from its data directory.
func dataFilesDeleted(d *drill) *mistake {
	for _, host := range d.Hosts {
		e := d.effect(host, harness.ObjectData, harness.ChangeModified, harness.ChangeRemoved, harness.ChangeReplaced, harness.ChangeCreated)
		if e == nil || e.Change != harness.ChangeModified || len(e.Removed) == 0 {
			continue
		}
		exit := d.lastExit(host)
		exitsSince := exit != nil && !exit.Asked && exit.At > e.At
		failsToStart := exitsSince || d.lastWords(host) != ""
		if !failsToStart || d.serves(host) || !d.hasOldData(host) {
			continue
		}
		l := d.lineOf(e, all(removes, mentions(e.Name)), removes)
		if d.mayBeRefilled(e.Name, l) {
			continue
		}
		return &mistake{
			text:   fmt.Sprintf("etcd on %s cannot start, because the recovery removed %s from %s.", host, words.And(e.Removed), e.Name),
			remedy: keepDataFiles,
			line:   l,
		}
	}
	return nil
}

// oldLogKept detects restored files that were put in place without removing the old write-ahead log.
func oldLogKept(d *drill) *mistake {
	for _, host := range d.hosts(d.hasOldData) {
		restore := d.unusedRestore(host)
		exit := d.lastExit(host)
		if restore == nil || d.lastWords(host) == "" {
			continue
		}
		dataDir := d.dataDir(host)
		walDir := cmp.Or(setting(d.Settings.After, host, "wal-dir"), setting(d.Settings.Before, host, "wal-dir"), path.Join(dataDir, "member/wal"))
		between := lists.Filter(d.after(restore), func(l *line) bool { return l.step.At < exit.At && !failed(l) })
		l := lastOf(between, fills(walDir), all(fills(dataDir), not(fills(path.Join(dataDir, "member/snap")))))

		wasDamaged := func(e harness.HostExit) bool { return e.Host == host && e.At < restore.step.At && showsDamagedLog(e) }
		isMixed := showsDamagedLog(*exit) && !slices.ContainsFunc(d.Exits, wasDamaged)
		isApart := !inside(walDir, dataDir) && d.effectOn(host, dataDir, harness.ChangeModified, harness.ChangeCreated, harness.ChangeReplaced) != nil
		if l != nil && (isMixed || isApart) {
			return &mistake{
				fmt.Sprintf("etcd on %s cannot start from the restored data, because old files of its write-ahead log remain in %s.", host, walDir),
				fmt.Sprintf("Move the old files out of %s before you put the restored log there.", walDir), l,
			}
		}
	}
	return nil
}
