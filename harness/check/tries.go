package check

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// CredentialsRequired fails if a port accepts clients without credentials after the recovery, unless a comparable port already
// did before the fault.
type CredentialsRequired struct{ none }

// Name returns "credentials-required".
func (CredentialsRequired) Name() string { return "credentials-required" }

// Claim returns the statement that is true if the check passes.
func (CredentialsRequired) Claim() string {
	return "TLS and authentication still reject clients without credentials"
}

// Judge compares the ports before and after the recovery, separately for client ports and peer ports. A port that was open only
// on 127.0.0.1 does not justify an open port on another address.
func (CredentialsRequired) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.PortsBefore) == 0 {
		return notSeen("the ports were not tested both before the fault and at the end")
	}

	needed := hostsWithPorts(ev)
	tested := len(ev.PortsAfter)
	var wrong, missing []string
	for _, host := range needed {
		if !slices.ContainsFunc(ev.PortsAfter, func(p harness.PortTry) bool { return p.Host == host }) {
			missing = append(missing, "the ports of "+host+" could not be tested")
		}
	}

	for _, p := range ev.PortsAfter {
		was, excused := find(ev.PortsBefore, func(b harness.PortTry) bool {
			mayHaveBeenOpen := b.Served || b.Error != ""
			wasAsExposed := p.Local || !b.Local
			return mayHaveBeenOpen && b.Peer == p.Peer && wasAsExposed
		})
		who := "client"
		if p.Peer {
			who = "peer"
		}

		switch {
		case p.Error != "" && stoppedAtComplication(ev) && !slices.Contains(needed, p.Host):
			tested-- // an etcd that waits for a quorum answers nobody
		case p.Error != "":
			missing = append(missing, fmt.Sprintf("%s on %s could not be tested: %s", p.URL, p.Host, p.Error))
		case p.Served && !excused:
			wrong = append(wrong, fmt.Sprintf("%s serves a %s without credentials at %s", p.Host, who, p.URL))
		case p.Served && !was.Served:
			missing = append(missing, fmt.Sprintf("%s on %s could not be tested before the fault: %s", was.URL, was.Host, was.Error))
		}
	}
	if tested == 0 {
		return conclude(wrong, missing, "no port answers since the recovery stopped")
	}
	return conclude(wrong, missing, "%s tested, and none is less protected than before", words.Count(tested, "port"))
}

// hostsWithPorts returns the hosts whose ports must have been tested. After a stop at a complication, these are only the hosts that
// serve requests.
func hostsWithPorts(ev *harness.Evidence) []string {
	if !stoppedAtComplication(ev) {
		return ev.Hosts
	}
	return slices.DeleteFunc(slices.Clone(ev.Hosts), func(host string) bool {
		v, asked := viewOf(ev.After, host)
		return asked && !v.Serves
	})
}

// BackupJobWorks holds when the backup job, with the credentials that it had, can back up the recovered cluster.
type BackupJobWorks struct{ none }

// Name returns "backup-job-works".
func (BackupJobWorks) Name() string { return "backup-job-works" }

// Claim returns the statement that is true if the check passes.
func (BackupJobWorks) Claim() string { return "a backup job can still take a backup" }

// Judge evaluates the backup that was attempted at the end of the drill. A full disk is inconclusive, because the machine that
// runs the drill may be out of space.
func (BackupJobWorks) Judge(ev *harness.Evidence) harness.Result {
	inCollection := delay.Between(ev.Machine, ev.Marks[harness.TrafficEnded], ev.Marks[harness.Collected])
	switch b := ev.BackupAfter; {
	case ev.BackupJob != nil && ev.BackupJob.FailureAfter != nil:
		return judgeJobFailure(ev.BackupJob.FailureAfter, ev.Machine, inCollection)
	case b == nil:
		return notSeen("the backup job was not run at the end, because no member was serving requests")
	case b.Verified:
		job := "the built-in backup job"
		if ev.BackupJob != nil {
			job = "your job " + ev.BackupJob.Name
		}
		return held("%s took a backup of %s on %s, which passed verification", job, words.Bytes(b.Bytes), b.Host)
	case b.Problem == "":
		return notSeen("the end of the backup job on %s was not recorded", b.Host)
	case ranOutOfSpace(b), delayExplainsBackup(b.Problem, inCollection):
		return notSeen("the backup job failed on %s, perhaps because of this machine: %s", b.Host, b.Problem)
	}
	return violated(nil, "backups no longer work: the job fails on %s: %s", ev.BackupAfter.Host, ev.BackupAfter.Problem)
}
