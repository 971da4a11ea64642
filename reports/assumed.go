package reports

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// assumptions derive Report.Assumed. Each returns a short phrase that follows "assumed", or "" if it does not apply.
var assumptions = []func(*harness.Evidence) string{
	assumedEtcdVersion, assumedReplacements, assumedBackup, assumedRunInDisaster, assumedDatabase,
}

// assumedOf returns Report.Assumed: what follows from the evidence, and then what only the running drill knew.
func assumedOf(ev *harness.Evidence) (assumed []string) {
	for _, derive := range assumptions {
		if text := derive(ev); text != "" {
			assumed = append(assumed, text)
		}
	}
	return append(assumed, ev.Assumptions...)
}

func assumedEtcdVersion(ev *harness.Evidence) string {
	if !ev.RanOtherEtcd() {
		return ""
	}
	return fmt.Sprintf("etcd %s, but your nodes run %s (pass --etcd-version nodes)", ev.EtcdVersion, ev.NodesEtcdVersion)
}

// replacedHosts returns the system containers that the drill started before the recovery, in the place of destroyed ones.
func replacedHosts(ev *harness.Evidence) []string {
	if ev.Replacement != nil {
		return ev.Replacement.Hosts
	}
	return lists.Filter(ev.BornHosts, func(host string) bool {
		at, gone := ev.Gone[host]
		return ev.Cluster != "" && gone && at <= ev.Marks[harness.ProcedureBegan]
	})
}

func assumedReplacements(ev *harness.Evidence) string {
	hosts := replacedHosts(ev)
	if len(hosts) == 0 {
		return ""
	}

	one, several := "a prepared replacement", "prepared replacements"
	if r := ev.Replacement; r != nil {
		hosts = r.Lost
		switch r.Kind {
		case harness.ReplacementBooted:
			one, several = "a prepared and booted replacement", "prepared and booted replacements"
		case harness.ReplacementEmpty:
			one, several = "an empty replacement with the old address", "empty replacements with the old addresses"
		case harness.ReplacementPrepared, harness.ReplacementNew, harness.ReplacementNone:
		}
	}
	if len(hosts) == 1 {
		return one + " for " + hosts[0]
	}
	return several + " for " + words.And(hosts)
}

// mayHaveUsedBackup reports whether the recovery restored a snapshot, or had to read one.
func mayHaveUsedBackup(ev *harness.Evidence) bool {
	_, replaced := ev.At(harness.HistoryReplaced)
	forced := slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool { return s.EtcdStart != nil && s.Forced })
	return (replaced && !forced) || ev.Deletion != nil
}

func assumedBackup(ev *harness.Evidence) string {
	if ev.BackupJob != nil || len(ev.Backups) == 0 || !mayHaveUsedBackup(ev) {
		return ""
	}
	text := "a backup that the drill supplied"
	if hosts := lists.Filter(replacedHosts(ev), func(host string) bool { return slices.Contains(ev.BackupHosts, host) }); len(hosts) > 0 {
		text += ", and put on the new disk of " + words.And(hosts)
	}
	return text
}

func assumedRunInDisaster(ev *harness.Evidence) string {
	if ev.BackupJob == nil || ev.BackupJob.InDisaster == nil {
		return ""
	}
	run := ev.BackupJob.InDisaster
	saved := slices.ContainsFunc(ev.Backups, func(b harness.Backup) bool { return b.InDisaster })
	isSpoiled := ev.Complication != nil && ev.Complication.Backup != ""
	switch {
	case run.NotRun != "" && run.Serves:
		return "no backup is due before the recovery (" + run.NotRun + ")"
	case saved && run.EndedClient:
		return "a timeout for the backup job's etcdctl, which waited for an unreachable member"
	case saved && !isSpoiled && mayHaveUsedBackup(ev):
		return "a backup that the job took after the disaster"
	}
	return ""
}

// smallDatabase is the size below which a snapshot, a restore and a defragmentation all take about a second or less.
const smallDatabase = 100 << 20

func assumedDatabase(ev *harness.Evidence) string {
	var size int64
	for _, v := range ev.Before {
		size = max(size, v.DBSize)
	}
	switch {
	case size == 0:
		return ""
	case size < smallDatabase:
		return "a database of only " + words.Bytes(size) + ", too small to test timeouts"
	}
	return "a database of " + words.Bytes(size)
}
