package check

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// BackupsSpread holds when a usable file from the user's backup job would survive the disaster, whichever members were
// affected.
type BackupsSpread struct{ none }

// Name returns "backups-spread".
func (BackupsSpread) Name() string { return "backups-spread" }

// Claim returns the statement that is true if the check passes.
func (BackupsSpread) Claim() string {
	return "a backup survives the disaster, whichever members are affected"
}

// Judge compares the number of members that hold a backup with the number of members that were lost.
func (BackupsSpread) Judge(ev *harness.Evidence) harness.Result {
	if ev.BackupJob == nil || len(ev.BackupJob.Files) == 0 {
		return notSeen("no file from the backup job was found at the time of the fault")
	}

	var holders []string
	for _, f := range ev.BackupJob.Files {
		if !slices.Contains(ev.BornHosts, f.Host) {
			return held("%s is stored outside the etcd hosts", f.Path)
		}
		holders = append(holders, f.Host)
	}
	holders = slices.Compact(slices.Sorted(slices.Values(holders)))

	lost := 0
	for _, host := range ev.BornHosts {
		at, gone := ev.Gone[host]
		staysAway := ev.Replacement != nil && slices.Contains(ev.Replacement.Lost, host)
		if staysAway || (gone && at <= ev.Marks[harness.ProcedureBegan]) {
			lost++
		}
	}
	if len(holders) > lost {
		return held("backups are stored on %s, and the disaster destroys only %s", words.And(holders), words.Count(lost, "host"))
	}
	return violated(nil, "all backups are stored on %s, and this disaster can destroy any %d of the %d hosts", words.And(holders), lost, len(ev.BornHosts))
}
