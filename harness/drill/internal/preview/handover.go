package preview

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkBackupHandover warns of a runbook that expects the backup job's file on several hosts, and cannot copy it there.
func (r *review) checkBackupHandover() {
	rb := r.runbook
	placeholder := runbook.Backup
	if rb.Options.OptionWith(runbook.BackupBeforeDeletion) != "" {
		placeholder = runbook.BackupBeforeDeletion
	}
	option := rb.Options.OptionWith(placeholder)
	savesOnHosts := r.cluster.Job != nil && !harness.InS3(r.cluster.BackupLocations()[0])
	if option == "" && savesOnHosts {
		r.checkBackupDir()
	}
	if option == "" || !savesOnHosts || len(rb.StartHosts) < 2 || !rb.IsLocal() {
		return
	}
	r.warn(reports.PlanWarning{
		Kind: "backup", Problem: "all members must restore the same file, but only one of the hosts in --on has",
		Hint: "unless your backup job copies the file to every host, add that step: " +
			"for example, a script on the workstation that runs scp, and then your runbook over ssh",
	}, placeholder, "--"+option)
}

// checkBackupDir warns of a runbook that expects the backup job's directory on a machine that does not run the job.
func (r *review) checkBackupDir() {
	rb := r.runbook
	option := rb.Options.OptionWith(runbook.BackupDir)
	lacksJob := func(host string) bool {
		return !slices.ContainsFunc(r.cluster.Hosts(), func(m layout.Member) bool { return m.Host == host && m.Job != nil })
	}
	if option == "" || !rb.IsLocal() || !slices.ContainsFunc(rb.StartHosts, lacksJob) {
		return
	}
	r.warn(reports.PlanWarning{
		Kind: "backup", Problem: "the runbook starts on a machine without the backup job, and the drill does not copy",
		Hint: "unless your backup job copies the directory there, add that step to the runbook, or pass --on with a host that runs the job",
	}, runbook.BackupDir, "--"+option)
}
