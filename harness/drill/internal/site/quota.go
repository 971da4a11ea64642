package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// QuotaOn returns the storage quota with which a host's etcd runs if it has these settings. etcd 3.5 does not report it.
func (s *Site) QuotaOn(host string, config *etcdconfig.Config) int64 {
	given := settings.Quota(config.Get(settings.QuotaFlag))
	return settings.ReducedQuotaOn(host, s.Recorder.Evidence().ReducedQuotas).InForce(given)
}

const (
	// revisionBytes is the size of each value. Small values make thousands of revisions, so that a compaction also frees space if
	// it keeps the last thousand.
	revisionBytes = 16_000
	// fillWriters is the number of concurrent writes, which etcd syncs to its disk together. lastWriters applies near the quota.
	fillWriters = 32
	lastWriters = 4
	// maxFill is the most bytes that are written to a small database.
	maxFill = 1 << 30
)

func (s strike) ReducesQuota() bool { return s.site.QuotaRoom > 0 }

// FillQuota overwrites a key until etcd raises the alarm NOSPACE, and deletes the key. fault.ExceedQuota calls it.
func (s strike) FillQuota(ctx context.Context, h harness.Host, key string) error {
	config, _ := ConfigOn(ctx, h)
	client := s.site.Hosts.Client()
	hosts := []harness.Host{h}

	var unfilled error // a failure that another attempt would repeat

	fill := func(_ context.Context, c *clientv3.Client) error { // ignore Retry's timeout, which is meant for a single request
		status, err := c.Status(ctx, h.ClientAddress())
		if err != nil {
			return err
		}
		quota := cmp.Or(status.DbSizeQuota, s.site.QuotaOn(h.Name(), config))
		free := quota - status.DbSizeInUse
		if quota < 0 || free > maxFill+status.DbSizeInUse {
			unfilled = hint.Add(fmt.Errorf("the quota on %s has more than %s free, which takes too long to fill", h.Name(), words.Bytes(maxFill)),
				"use a smaller quota, or defragment the snapshot of --preload-from")
			return nil
		}

		// etcd learns the size of its database only at each commit. Write the last part slowly, to exceed the quota by little.
		if err := overwrite(ctx, c, key, free*8/10, fillWriters); err != nil {
			return err
		}
		if err := overwrite(ctx, c, key, quota, lastWriters); err != nil {
			return err
		}
		unfilled = hint.Add(fmt.Errorf("etcd on %s still accepts writes, although more than its quota of %s was written", h.Name(), words.Bytes(quota)),
			"disable whatever compacts etcd every few seconds")
		return nil
	}
	if err := client.Retry(ctx, "the quota is exceeded", hosts, fill, nil); !errors.Is(err, rpctypes.ErrNoSpace) {
		return cmp.Or(err, unfilled)
	}

	return client.Retry(ctx, key+" is deleted", hosts, func(_ context.Context, c *clientv3.Client) error {
		_, err := c.Delete(ctx, key)
		return err
	}, nil)
}

// overwrite writes about this many bytes to a key. Each writer stops at its first error.
func overwrite(ctx context.Context, c *clientv3.Client, key string, bytes int64, writers int) error {
	value := strings.Repeat("x", revisionBytes)
	var written atomic.Int64
	errs := make([]error, writers)
	crew.Each(errs, func(i int, _ error) {
		for errs[i] == nil && written.Add(revisionBytes) <= bytes {
			_, errs[i] = c.Put(ctx, key, value)
		}
	})
	return errors.Join(errs...)
}
