//go:build linux

package runc

import (
	"context"
	"os"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// awaitJobStart blocks a container of the user's backup CronJob until the drill lets the job start, because the drill may pause
// etcd first.
//
// A snapshot contains the Pod that was running to take it, so Kubernetes reruns that Pod after a restore. In that case the
// container's command is replaced with a no-op. Otherwise the job could overwrite backups, and the checks would blame the
// runbook.
func (b *bundle) awaitJobStart() error {
	for _, variable := range b.Process.Env {
		dir, ok := strings.CutPrefix(variable, realhost.JobRunVariable+"=")
		if !ok {
			continue
		}
		_ = os.WriteFile(path.Join(dir, realhost.JobWaitsFile), nil, 0o600) // the run may be over
		return wait.Until(context.Background(), wait.Often, "the drill starts the job", func(context.Context) (bool, string) {
			if _, err := os.Stat(dir); err != nil {
				b.Process.Args = []string{realhost.EtcdDir + "/etcdctl", "version"} // every container has this program
				b.Process.Env = nil
				return true, ""
			}
			_, err := os.Stat(path.Join(dir, realhost.JobStartFile))
			return err == nil, ""
		})
	}
	return nil
}
