package drill

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ReadCluster returns the cluster of the options as a drill would read it, or nil if they name none. Its error has no secrets.
// It starts nothing, and serves the firedrill command.
func ReadCluster(o Options) (*layout.Cluster, error) {
	cluster, err := loadUsableLayout(harness.Scenario{}, o)
	if err != nil {
		return nil, new(plan).withoutSecrets(o, err)
	}
	return cluster, nil
}

// BackupSchedule returns the schedule of the backup job as a drill records it, or nil if none is known.
// images is as for Review. It serves the firedrill command.
//
// A systemd timer is evaluated by systemd in the hosts' image. If that image is missing and newRuntime is not nil, BackupSchedule
// builds it.
func BackupSchedule(ctx context.Context, cluster *layout.Cluster, images realhost.Inspector, newRuntime func() (harness.Runtime, error)) (*harness.BackupSchedule, error) {
	if cluster == nil || cluster.Job == nil {
		return nil, nil
	}
	schedule, err := userjob.Schedule(ctx, cluster, images)
	needsImage := err == nil && schedule == nil && cluster.Job.Timer != ""
	if !needsImage || newRuntime == nil {
		return schedule, err
	}

	rt, err := newRuntime()
	if err != nil {
		return nil, err
	}
	if builder, ok := rt.(realhost.Runtime); ok {
		if _, err := builder.ForRealHosts(ctx, cluster); err != nil {
			return nil, err
		}
	}
	return userjob.Schedule(ctx, cluster, images)
}
