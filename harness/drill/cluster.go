package drill

import (
	"context"
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ClusterFacts summarizes the files of the cluster that Options.Cluster names.
type ClusterFacts struct {
	Members int
	Job     string // the name of its own backup job; "": it has none

	DatabaseBytes int64 // the size of its database in production; 0: unknown

	files *layout.Cluster
}

// ReadCluster reads the cluster of the options. It starts nothing.
func ReadCluster(o Options) (ClusterFacts, error) {
	cluster, err := loadUsableLayout(harness.Scenario{}, o)
	if err != nil || cluster == nil {
		return ClusterFacts{}, new(plan).withoutSecrets(o, err)
	}
	facts := ClusterFacts{Members: len(cluster.Members), DatabaseBytes: cluster.DatabaseBytes, files: cluster}
	if cluster.Job != nil {
		facts.Job = cluster.Job.Name()
	}
	return facts, nil
}

// CheckQuota returns an error if a database of this size fills the quota in the cluster's files.
func (c ClusterFacts) CheckQuota(bytes int64) error {
	if c.files == nil {
		return nil
	}
	return checkQuotaFits(c.files.Members, bytes)
}

// NodesEtcdVersion returns the etcd version of the user's nodes, or "" if the files of Cluster do not state it. settings is the
// text of cluster.yaml.
func (o Options) NodesEtcdVersion() (version, settings string, err error) {
	c, err := layout.Variant{Cache: o.cache}.Load(o.Cluster, 0, nil)
	if found, ok := errors.AsType[*layout.Obstacles](err); ok && found.AllowsDryRun() {
		c = found.Cluster // Validate reports the obstacles
	} else if err != nil {
		return "", "", err
	}
	return c.EtcdVersion, string(c.SettingsText()), nil
}

// Schedule returns the schedule of the backup job as a drill records it, or nil if none is known. images is as for Review.
//
// A systemd timer is evaluated by systemd in the hosts' image. If that image is missing and newRuntime is not nil, Schedule
// builds it.
func (c ClusterFacts) Schedule(ctx context.Context, images realhost.Inspector, newRuntime func() (harness.Runtime, error)) (*harness.BackupSchedule, error) {
	if c.Job == "" {
		return nil, nil
	}
	schedule, err := userjob.Schedule(ctx, c.files, images)
	needsImage := err == nil && schedule == nil && c.files.Job.Timer != ""
	if !needsImage || newRuntime == nil {
		return schedule, err
	}

	rt, err := newRuntime()
	if err != nil {
		return nil, err
	}
	if builder, ok := rt.(realhost.Runtime); ok {
		if _, err := builder.ForRealHosts(ctx, c.files); err != nil {
			return nil, err
		}
	}
	return userjob.Schedule(ctx, c.files, images)
}
