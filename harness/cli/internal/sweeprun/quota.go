package sweeprun

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// CheckQuota returns an error if the largest database fills the quota of the runbook's cluster. For a documented procedure, the
// drill raises the quota.
func (s *Sweep) CheckQuota() error {
	cluster, err := drill.ReadCluster(drill.Options{Cluster: s.Plan.Sweep.Runbook.Cluster, EtcdArgs: s.EtcdArgs, Cache: s.Cache})
	if err != nil || cluster == nil {
		return err
	}
	return layout.CheckQuota(cluster.Members, int64(slices.Max(s.Plan.Sweep.Sizes)))
}
