package userjob

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// shareVolumes simulates network storage by synchronizing the job's volumes between the workstation and all nodes. The catalog
// lists the workstation's copy, because no disaster affects the workstation.
func (c *catalog) shareVolumes(ctx context.Context) error {
	for _, dir := range c.cluster.Job.Volumes {
		workstation, err := c.site.Provider.Workstation(ctx)
		if err != nil {
			return err
		}
		if err := backupfiles.Share(ctx, dir, workstation, c.site.Hosts.PoweredOn(ctx)); err != nil {
			return err
		}
	}
	return nil
}
