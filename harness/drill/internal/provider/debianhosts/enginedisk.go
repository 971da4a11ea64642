package debianhosts

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// checkEngineDisk returns an error if a runbook may fail because all hosts share the disk of the container engine. It
// measures on the workstation, whose disk no fault affects.
func (p *Provider) checkEngineDisk(ctx context.Context) error {
	workstation, err := p.Workstation(ctx)
	if err != nil {
		return err
	}
	free, err := site.FreeSpace(ctx, workstation)
	if err != nil {
		return fmt.Errorf("measure the free space on Docker's disk: %w", err)
	}

	needed := spaceForRecovery(len(p.layout.Members), p.site.Recorder.Evidence().Before)
	if free >= needed {
		return nil
	}
	err = fmt.Errorf("the hosts share Docker's disk, which has only %s free, but the recovery may need %s", words.Bytes(free), words.Bytes(needed))
	return hint.Add(err, "the runbook was not run; free some space on that disk (`docker system df` shows what uses it), or lower --parallel")
}

// spaceForRecovery returns the bytes for a snapshot, a restored database and a new log on each member.
func spaceForRecovery(members int, before []harness.MemberView) int64 {
	return int64(members) * site.SpaceForRestore(before)
}
