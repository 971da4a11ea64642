package reports

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// RestoredBackup describes the backup from which a drill has recovered. `firedrill status` compares it with a rehearsed one.
type RestoredBackup struct {
	Name string `json:"name"` // as in Report.Backups
	// Packed has the layers of each file in which the recovery could find it, as in harness.BackupFile. "" is a plain snapshot. It
	// is absent if the files are not known.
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

	restored := &RestoredBackup{Name: b.Name, Packed: packingsOf(ev.BackupJob, b), Auth: ev.Login != nil}
	for _, view := range ev.Before {
		for _, m := range view.Members {
			restored.PeerURLs = append(restored.PeerURLs, m.PeerURLs...)
		}
	}
	slices.Sort(restored.PeerURLs)
	restored.PeerURLs = slices.Compact(restored.PeerURLs)
	return restored
}

func packingsOf(job *harness.BackupJobRecord, b *harness.Backup) (packings []string) {
	if job == nil {
		return []string{""}
	}
	for _, f := range job.Remaining() {
		if (f.Revision == b.Revision || f.Revision == 0) && !slices.Contains(packings, f.Packed) {
			packings = append(packings, f.Packed)
		}
	}
	return packings
}
