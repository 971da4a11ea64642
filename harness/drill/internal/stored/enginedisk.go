package stored

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// excuseEngineDisk makes violations inconclusive if a runbook failed while Docker's disk was full. Other containers share that
// disk, so it says nothing about the user's nodes.
func excuseEngineDisk(ev *harness.Evidence, findings []harness.Finding) []harness.Finding {
	if !ev.EngineDiskFull || ev.Procedure.Failed == "" {
		return findings
	}
	const reason = "the hosts share Docker's disk, which had no room for a restore (`docker system df` shows what uses it): "
	return excuseAllBut(permanentHarm, findings, "the runbook", reason+words.FirstLine(ev.Procedure.Failed))
}
