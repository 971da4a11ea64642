package appcheck

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

const (
	maxKeys     = 1000        // limits the number of keys whose leases are read
	maxLease    = time.Minute // limits how long a drill waits for a lease to expire
	keysTimeout = 30 * time.Second
)

// Keys describes the keys of an application.
type Keys struct {
	Count        int64
	LongestLease time.Duration // the granted TTL, capped at maxLease
}

// ReadKeys counts the keys under a prefix, and finds their longest lease.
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
