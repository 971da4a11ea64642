package harness

import (
	"path"
	"slices"
	"strings"
)

// memberDatabase is how the path of a member's database ends.
const memberDatabase = "snap/db"

// WasForced reports whether an etcd was started with force-new-cluster.
func (ev *Evidence) WasForced() bool {
	return slices.ContainsFunc(ev.Starts, func(s HostStart) bool { return s.EtcdStart != nil && s.Forced })
}

// CameFrom reports whether recovered data that matches a backup may come from that backup, and whether that is certain. A backup
// from the disaster can have the same data as the member that it was taken of, so the starts of etcd and the restored file decide.
func (ev *Evidence) CameFrom(b Backup) (may, certain bool) {
	if !b.InDisaster {
		return true, true
	}
	if !slices.ContainsFunc(ev.Starts, func(s HostStart) bool { return s.EtcdStart != nil && s.Data == OtherData }) {
		return false, false
	}
	for i, c := range slices.Backward(ev.Calls) {
		if c.Subcommand == "snapshot restore" {
			return ev.isFileOfJob(c.Operands, ev.Calls[:i])
		}
	}
	if ev.WasForced() {
		return false, false // a member's data directory was copied
	}
	return true, !slices.ContainsFunc(ev.Calls, readsMember)
}

// isFileOfJob is CameFrom for a restore with these operands. It follows the file back through the calls before the restore. A copy
// within the workstation is not among them.
func (ev *Evidence) isFileOfJob(paths []string, before []StepCall) (may, certain bool) {
	for _, c := range slices.Backward(before) {
		isNamesake := ev.hasNameOfBackup(c.Operands) && ev.isInJobsLocation(paths) && !ev.isInJobsLocation(c.Operands)
		if c.Subcommand == "snapshot save" && shareName(paths, c.Operands) && !isNamesake {
			return false, false
		}
		if from, to := copiedFiles(c); shareName(paths, to) {
			paths = slices.DeleteFunc(slices.Clone(paths), func(p string) bool { return path.Base(p) == path.Base(to[0]) })
			paths = append(paths, from...)
		}
	}

	switch {
	case shareName(paths, []string{memberDatabase}) && !ev.namesJobsFile([]string{memberDatabase}):
		return false, false
	case ev.namesJobsFile(paths):
		return true, true
	}
	return true, !slices.ContainsFunc(before, readsMember)
}

// namesJobsFile reports whether one of the paths has the name of a backup, or is in a location of the user's job.
func (ev *Evidence) namesJobsFile(paths []string) bool {
	return ev.hasNameOfBackup(paths) || ev.isInJobsLocation(paths)
}

// hasNameOfBackup reports whether one of the paths has the name of a backup of the user's job, in any directory.
func (ev *Evidence) hasNameOfBackup(paths []string) bool {
	hasName := func(f BackupFile) bool { return shareName(paths, []string{f.Path}) }
	return ev.BackupJob != nil && slices.ContainsFunc(ev.BackupJob.Remaining(), hasName)
}

// isInJobsLocation reports whether one of the paths is in a location of the user's job.
func (ev *Evidence) isInJobsLocation(paths []string) bool {
	hasPath := func(location string) bool {
		return slices.ContainsFunc(paths, func(p string) bool { return strings.Contains(p, strings.TrimSuffix(location, "/")+"/") })
	}
	return ev.BackupJob != nil && slices.ContainsFunc(ev.BackupJob.Locations, hasPath)
}

// readsMember reports whether a call takes a snapshot, or may copy a member's database.
func readsMember(c StepCall) bool {
	mayCopy := c.Action == ActionCopy || c.Action == ActionMove || c.Action == ActionChange || len(c.Writes) > 0
	return c.Subcommand == "snapshot save" || (mayCopy && strings.Contains(c.Text, memberDatabase))
}

// copiedFiles returns the sources and the destinations of a call that copies, moves or redirects.
func copiedFiles(c StepCall) (from, to []string) {
	last := len(c.Operands) - 1
	switch {
	case len(c.Writes) > 0:
		return c.Operands, c.Writes
	case (c.Action == ActionCopy || c.Action == ActionMove) && last > 0:
		return c.Operands[:last], c.Operands[last:]
	}
	return nil, nil
}

// shareName reports whether two lists have a file of the same name, in any directory and on any host.
func shareName(some, others []string) bool {
	return slices.ContainsFunc(some, func(one string) bool {
		return slices.ContainsFunc(others, func(other string) bool { return path.Base(one) == path.Base(other) })
	})
}
