package appcheck

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

const (
	maxKeys     = 1000        // whose leases are read
	maxLease    = time.Minute // that a drill waits for
	keysTimeout = 30 * time.Second
)

// Keys describes the keys of an application.
type Keys struct {
	Count        int64
	LongestLease time.Duration // as it was granted, and at most maxLease
}

// ReadKeys describes the keys below a prefix.
func ReadKeys(ctx context.Context, s *site.Site, prefix string) (keys Keys, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.Limit(keysTimeout))
	defer cancel()
	asked := map[int64]bool{int64(clientv3.NoLease): true}
	read := func(ctx context.Context, c *clientv3.Client) error {
		found, err := c.Get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithLimit(maxKeys))
		if err != nil {
			return err
		}
		keys.Count = found.Count
		for _, kv := range found.Kvs {
			if asked[kv.Lease] {
				continue
			}
			lease, err := c.TimeToLive(ctx, clientv3.LeaseID(kv.Lease))
			if err != nil {
				return err
			}
			asked[kv.Lease] = true
			keys.LongestLease = max(keys.LongestLease, min(time.Duration(lease.GrantedTTL)*time.Second, maxLease))
		}
		return nil
	}
	err = s.Hosts.Client().Retry(ctx, "the keys under "+prefix+" are read", s.Hosts.Present(), read, nil)
	return keys, err
}
