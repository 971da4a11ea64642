package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

func wrongBackup(d *drill) *mistake {
	l := lastOf(d.lines, restores)
	backup, _ := restoredPaths(l)
	l = cmp.Or(d.typedRestore(), l)
	name := "The restored backup"
	if backup != "" {
		name += ", " + backup + ","
	}
	remedy := "Sort the backups by file time, and choose the newest that passes verification."
	if d.Deletion != nil {
		remedy = "Choose the newest backup that finished before the deletion. The check deletion-undone names that backup."
	}
	switch d.violated(wrongData).Outcome {
	case harness.OlderBackup:
		return &mistake{name + " is older than the best available backup, so more writes were lost than necessary.", remedy, l}
	case harness.NewerBackup:
		return &mistake{name + " was taken after the deletion, so it lacks the keys too.", remedy, l}
	}
	return nil
}

// typedRestore returns the script with which a game day's team put the recovered data in place, or nil if it used none. The
// script's own commands may hide the restore, and do not name the backup that the team chose.
func (d *drill) typedRestore() *line {
	restored := d.hosts(d.restored)
	if d.GameDay == nil || restored == nil {
		return nil
	}
	e := last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == restored[0] && e.Object == harness.ObjectData && d.beginOf(e) <= d.restoredAt(e.Host) &&
			(e.Change == harness.ChangeCreated || e.Change == harness.ChangeReplaced)
	})
	if e == nil {
		return nil
	}
	at := d.beginOf(*e)
	return lastOf(d.lines, func(l *line) bool {
		return !l.step.Indirect && runsScript(l) && l.step.At <= at && at <= endOfStep(l.step)
	})
}

const keepBackups = "Work on a copy, and leave the backups as they are."

func backupHarmed(d *drill) *mistake {
	harms := all(changes, not(restores), not(does(harness.ActionCopy)), func(l *line) bool {
		return slices.ContainsFunc(d.KeptBegan, func(b harness.KeptBackup) bool { return mentions(b.Backup)(l) })
	})
	return &mistake{
		"The recovery removed or overwrote a backup, which a second attempt may need.",
		keepBackups, cmp.Or(d.backupRemover(), lastOf(d.on(""), harms)),
	}
}

// backupRemover returns the team's last line that removed a backup which backups-kept requires, or nil. Of the drill's own
// backups, only the copies on the workstation are required.
func (d *drill) backupRemover() *line {
	if d.GameDay == nil {
		return nil
	}
	w := last(d.GameDay.RemovedBackups, func(w harness.WrongMove) bool { return w.Host == "" || d.BackupJob != nil })
	if w == nil {
		return nil
	}
	return d.within(w.Step, w.Host, removes)
}

func clientFileRemoved(d *drill) *mistake {
	b := d.BackupAfter
	if b == nil || !strings.Contains(b.Problem, ": no such file") {
		return nil
	}
	named, _, _ := strings.Cut(b.Problem, ": no such file")
	file := named[strings.LastIndex(named, " ")+1:]
	l := cmp.Or(d.lineOf(d.effectOn(b.Host, file, harness.ChangeRemoved)), lastOf(d.on(b.Host), empties(file)))
	if file == "" || l == nil {
		return nil
	}
	return &mistake{fmt.Sprintf("%s was removed on %s, and the backup job needs it.", file, b.Host), "Keep the file, or put it back.", l}
}

// backupsStopped detects a recovery that used the right backup, and still lost more than the policy allows.
func backupsStopped(d *drill) *mistake {
	struck := d.Marks[harness.Struck]
	newest := last(d.Backups, func(b harness.Backup) bool { return b.Problem == "" && b.Begun < struck })
	if newest == nil || d.violated(wrongData) != nil {
		return nil
	}
	return &mistake{
		text: fmt.Sprintf("The newest backup was %.1f s old at the time of the disaster, which is older than the backup job's schedule allows.",
			(struck - newest.Begun).Seconds()),
		remedy: "Alert on the age of the newest backup, for example with firedrill rehearse --max-age.",
	}
}
