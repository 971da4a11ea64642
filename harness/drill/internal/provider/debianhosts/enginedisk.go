package debianhosts

import (
	"context"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// logSpace is the room for a new write-ahead log: a segment of 64 MB, and the next one, which etcd allocates in advance
// (server/storage/wal/file_pipeline.go).
const logSpace = 128 << 20

// checkEngineDisk returns an error if a runbook may fail because all hosts share the disk of the container engine. It
// measures on the workstation, whose disk no fault affects.
func (p *Provider) checkEngineDisk(ctx context.Context) error {
	workstation, err := p.Workstation(ctx)
	if err != nil {
		return err
	}
	free, err := freeSpace(ctx, workstation)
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
	var database int64
	for _, v := range before {
		database = max(database, v.DBSize)
	}
	return int64(members) * (2*database + logSpace)
}

// freeSpace returns the bytes that an ordinary user can still write on a machine's disk.
func freeSpace(ctx context.Context, h harness.Host) (int64, error) {
	out, err := h.Run(ctx, "stat --file-system --format '%a %S' /var/lib")
	if err != nil {
		return 0, err
	}
	var blocks, blockSize int64
	if _, err := fmt.Sscan(out.Stdout, &blocks, &blockSize); err != nil {
		return 0, fmt.Errorf("stat on %s printed %q: %w", h.Name(), out.Stdout+out.Stderr, err)
	}
	return blocks * blockSize, nil
}
