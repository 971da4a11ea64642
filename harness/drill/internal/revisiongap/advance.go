package revisiongap

import (
	"context"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Key is the key that Advance writes. It belongs neither to the traffic nor to the dataset.
const Key = "/firedrill-revision-gap"

// writers is the number of concurrent writes. etcd syncs them to its disk together.
const writers = 128

// Advance writes until the cluster's revision is at least target, and returns the highest revision that was acknowledged.
// A running etcd has no faster way, because each request adds at most one revision.
func Advance(ctx context.Context, hosts *site.Hosts, target int64) (reached int64, err error) {
	write := func(_ context.Context, c *clientv3.Client) error { // ignore Retry's timeout, which is meant for a single request
		revisions := make([]int64, writers)
		errs := make([]error, writers)
		crew.Each(errs, func(i int, _ error) { revisions[i], errs[i] = putUntil(ctx, c, target) })

		reached = max(reached, slices.Max(revisions))
		if reached >= target {
			return nil
		}
		return errs[0] // every writer has failed
	}
	err = hosts.Client().Retry(ctx, "the revision is advanced", hosts.Present(), write, nil)
	return reached, err
}

func putUntil(ctx context.Context, c *clientv3.Client, target int64) (revision int64, err error) {
	for revision < target {
		resp, err := c.Put(ctx, Key, "")
		if err != nil {
			return revision, err
		}
		revision = resp.Header.Revision
	}
	return revision, nil
}
