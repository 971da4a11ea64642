package diagnosis

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// The lines with the messages of EBUSY and EXDEV, which rename(2) and rmdir(2) return at a mount point.
var (
	busy        = lazyregexp.New(`(?im)^.*device or resource busy.*$`)
	crossDevice = lazyregexp.New(`(?im)^.*cross-device link.*$`)
	aFileName   = lazyregexp.New(`[\w./@+-]+`)
)

// mountPoints returns the mount points of a host's data and write-ahead log.
func (d *drill) mountPoints(host string) []string {
	return slices.Concat(d.Settings.Before.Hosts[host].MountPoints, d.Settings.After.Hosts[host].MountPoints)
}

// busyMountPoint returns the mount point of a host for which an output has the message of EBUSY, and that message; or "".
func (d *drill) busyMountPoint(host, output string) (dir, message string) {
	for _, message := range busy.FindAllString(output, -1) {
		for _, name := range aFileName.FindAllString(message, -1) {
			name = path.Clean(name)
			isNamed := func(dir string) bool { return dir == name || strings.HasSuffix(dir, "/"+name) }
			if dir := lists.Find(d.mountPoints(host), isNamed); dir != nil {
				return *dir, message
			}
		}
	}
	return "", ""
}

// keepMountPoint returns the remedy for a runbook that treats a mount point as a plain directory.
func (d *drill) keepMountPoint(host, dir string) string {
	switch {
	case dir != d.dataDir(host):
		return fmt.Sprintf("Leave %s in place, and remove or move only etcd's files in it.", dir)
	case lastOf(d.lines, addsMember) != nil || d.keptQuorum():
		return fmt.Sprintf("Leave the directory in place, and move only %s/member aside.", dir)
	}
	return fmt.Sprintf("Move only %s/member aside. Restore into a new directory in %[1]s, and move its member directory up.", dir)
}

// mountPointRemoved detects a command that tried to remove or rename a mount point. If the runbook went on, the command is at
// fault only if it left the old data, or if a later move was to take the directory's place.
func mountPointRemoved(d *drill) *mistake {
	describe := func(l *line, dir string) *mistake {
		return &mistake{fmt.Sprintf("%s on %s is a mount point, so it cannot be removed or renamed.", dir, l.Host), d.keepMountPoint(l.Host, dir), l}
	}
	if f := d.failure; f != nil {
		if dir, _ := d.busyMountPoint(f.Host, f.output); dir != "" {
			return describe(f.line, dir)
		}
	}
	for _, l := range d.lines {
		dir, message := d.busyMountPoint(l.Host, printed(l.step))
		if dir == "" {
			continue
		}
		if printer := d.printerOf(message, l.step); printer != nil {
			l = printer
		} else {
			l = d.within(l.Step, l.Host, all(removes, mentions(path.Base(dir))))
		}
		endsRunbook := d.failure != nil && d.failure.line == l
		leftData := d.hasOldData(l.Host) && d.effect(l.Host, harness.ObjectData, harness.ChangeRemoved, harness.ChangeReplaced) == nil
		replacesDir := func(later *line) bool { return later.Action == harness.ActionMove && path.Clean(later.target()) == dir }
		isNested := !d.restored(l.Host) && lastOf(d.after(l), all(replacesDir, not(mentions("*")), not(mentions("member")))) != nil
		if endsRunbook || (leftData && !d.wasEmpty(l.Host)) || isNested {
			return describe(l, dir)
		}
	}
	return nil
}

// wasEmpty reports whether a host is a replacement, which had no data when the recovery began.
func (d *drill) wasEmpty(host string) bool {
	gone, isGone := d.Gone[host]
	return isGone && gone <= d.began
}

// mountPointNotEmpty detects a restore that refused a mount point, although etcd's old data was not in it.
func mountPointNotEmpty(d *drill) *mistake {
	for _, host := range d.Hosts {
		restore := d.restoreOn(host)
		why, _ := d.restoreError(restore)
		dir := path.Clean(pathIn(why))
		if !inTheWay.MatchString(why) || !slices.Contains(d.mountPoints(host), dir) || d.restoredAt(host) > restore.step.At {
			continue
		}
		if strings.Contains(why, "wal-dir") {
			return &mistake{
				fmt.Sprintf("The restore on %s requires a new directory for the write-ahead log, but %s is a mount point.", host, dir),
				fmt.Sprintf("Restore the log into another directory, and move its files into %s.", dir), restore,
			}
		}
		removal := d.effectOn(host, dir, harness.ChangeRemoved)
		if d.wasEmpty(host) || (removal != nil && removal.Step <= restore.Step) {
			return &mistake{
				fmt.Sprintf("The restore on %s requires an empty directory, but the mount point %s has other files, such as lost+found.", host, dir),
				fmt.Sprintf("Restore into a new directory in %s, and move its member directory up.", dir), restore,
			}
		}
	}
	return nil
}

// mountPointCrossed detects a runbook that ended at a rename or a hard link between a mount point and another file system.
func mountPointCrossed(d *drill) *mistake {
	f := d.failure
	if f == nil {
		return nil
	}
	names := aFileName.FindAllString(crossDevice.FindString(f.output+"\n"+printed(f.step)), -1)
	for _, dir := range slices.Backward(d.mountPoints(f.Host)) {
		if slices.ContainsFunc(names, func(name string) bool { return inside(name, dir) }) {
			return &mistake{
				fmt.Sprintf("%s on %s is a mount point, so files cannot be renamed or linked into it or out of it.", dir, f.Host),
				fmt.Sprintf("Keep the old and the new data inside %s, or use mv, which copies the files.", dir), f.line,
			}
		}
	}
	return nil
}

// logOnMountPoint detects an etcd that started without data, and could not create its write-ahead log in a mount point.
func logOnMountPoint(d *drill) *mistake {
	for _, host := range d.Hosts {
		dir := setting(d.Settings.After, host, "wal-dir")
		if dir == "" {
			dir = path.Join(d.dataDir(host), "member/wal")
		}
		if slices.Contains(d.mountPoints(host), dir) && d.origin(host).Data == harness.NoData && strings.Contains(d.lastWords(host), "create WAL") {
			return &mistake{
				fmt.Sprintf("etcd on %s exits, because it cannot create a write-ahead log in the mount point %s.", host, dir),
				fmt.Sprintf("Set wal-dir to a directory inside %s.", dir), d.starter(host),
			}
		}
	}
	return nil
}

// mountPointMistake detects a recovery that treats a mount point as a plain directory.
func mountPointMistake(d *drill) *mistake {
	for _, find := range []func(*drill) *mistake{mountPointRemoved, mountPointNotEmpty, mountPointCrossed, logOnMountPoint} {
		if m := find(d); m != nil {
			return m
		}
	}
	return nil
}
