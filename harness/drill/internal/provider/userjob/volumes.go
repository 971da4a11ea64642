package userjob

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// shareVolumes simulates network storage by synchronizing the job's volumes between the workstation and all nodes. The catalog
// lists the workstation's copy, because no disaster affects the workstation.
func (c *catalog) shareVolumes(ctx context.Context) error {
	c.holders = map[backupfiles.Version]harness.Host{}
	for _, dir := range c.cluster.Job.Volumes {
		workstation, err := c.site.Provider.Workstation(ctx)
		if err != nil {
			return err
		}
		holders, err := backupfiles.Share(ctx, dir, workstation, c.site.Hosts.PoweredOn(ctx))
		if err != nil {
			return err
		}
		maps.Copy(c.holders, holders)
	}
	return nil
}

// readVersion reads a file that h has listed. It prefers a node that has the same file in a volume, because the workstation is
// reached through the container engine, which is several times slower.
func (c *catalog) readVersion(ctx context.Context, h harness.Host, v backupfiles.Version) (*content, error) {
	if node, ok := c.holders[v]; ok {
		sum := sha256.New()
		found, err := c.read(ctx, node, v.Path, sum)
		if err == nil && hex.EncodeToString(sum.Sum(nil)) == v.SHA256 { // the node may be off by now, or have changed the file
			return found, nil
		}
	}
	return c.read(ctx, h, v.Path, io.Discard)
}
