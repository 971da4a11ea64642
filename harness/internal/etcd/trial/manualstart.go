package trial

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// startManually starts etcd's container on those of the rebooted hosts where an operator has always done that. A start that fails
// is a result of the test, so it only adds a note to the record.
func startManually(ctx context.Context, r harness.Recovered, record *harness.TrialRecord, rebooted ...harness.Host) {
	for _, h := range rebooted {
		host, isReal := h.(realhost.Host)
		if !isReal || !r.NeedsManualStart(h.Name()) {
			continue
		}
		if err := startContainer(ctx, host); err != nil {
			record.Notes = append(record.Notes, "start etcd on "+h.Name()+": "+err.Error())
		}
	}
}

// startContainer waits for dockerd, and starts etcd's container.
func startContainer(ctx context.Context, h realhost.Host) error {
	ctx, cancel := context.WithTimeout(ctx, 2*restartTimeout) // one for dockerd, and one for the container
	defer cancel()
	err := wait.UntilOr(ctx, 4*watchPeriod, "dockerd is ready", func(ctx context.Context) (bool, string, error) {
		out, err := h.Run(ctx, "systemctl is-active docker.service")
		return out.ExitCode == 0, out.Stdout, err
	})
	if err != nil {
		return err
	}
	return h.StartEtcd(ctx)
}
