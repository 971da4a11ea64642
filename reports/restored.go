package reports

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RestoredBackup describes the backup from which a drill has recovered. `firedrill status` compares it with a rehearsed one.
type RestoredBackup struct {
	Name string `json:"name"` // as in Report.Backups
	// Packed has the layers of the file that the recovery has read, as in harness.BackupFile. "" is a plain snapshot. It has
	// several entries if the evidence does not show which file that was, and is absent if the files are not known.
	Packed   []string `json:"packed,omitempty"`
	Auth     bool     `json:"auth,omitempty"`      // etcd's authentication was enabled
	PeerURLs []string `json:"peer_urls,omitempty"` // of its members
}

// restoredOf returns nil unless the recovered data is known to come from a backup.
func restoredOf(ev *harness.Evidence, loss *harness.Loss) *RestoredBackup {
	b := restoredBackup(ev, loss)
	if b == nil {
		return nil
	}
	if _, isCertain := ev.CameFrom(*b); !isCertain {
		return nil
	}

	restored := &RestoredBackup{Name: b.Name, Packed: packingsOf(ev, b), Auth: ev.Login != nil}
	for _, view := range ev.Before {
		for _, m := range view.Members {
			restored.PeerURLs = append(restored.PeerURLs, m.PeerURLs...)
		}
	}
	slices.Sort(restored.PeerURLs)
	restored.PeerURLs = slices.Compact(restored.PeerURLs)
	return restored
}

// packingsOf returns the packings of the files with this backup that the recovery has used, or else of all that it could find.
func packingsOf(ev *harness.Evidence, b *harness.Backup) []string {
	if ev.BackupJob == nil {
		return []string{""}
	}

	var all, used []string
	for _, f := range ev.BackupJob.Remaining() {
		if f.Revision != b.Revision && f.Revision != 0 {
			continue
		}
		all = append(all, f.Packed)
		if slices.ContainsFunc(ev.Calls, func(c harness.StepCall) bool { return usesFile(c, f.Path) }) {
			used = append(used, f.Packed)
		}
	}
	if len(used) == 0 {
		used = all
	}
	slices.Sort(used)
	return slices.Compact(used)
}

// usesFile requires the whole path, because the unpacked copy of one file often has the name of a different one.
func usesFile(c harness.StepCall, path string) bool {
	isFile := func(arg string) bool { return arg == path || strings.HasSuffix(arg, ":"+path) }
	return c.Action != harness.ActionIdle && slices.ContainsFunc(c.Args, isFile)
}
