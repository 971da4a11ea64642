package appcheck

import (
	"context"
	"slices"
	"strconv"
	"strings"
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

// HasRecords reports whether each of these numbers occurs in a key or a value among the latest ones under a prefix.
func HasRecords(ctx context.Context, s *site.Site, prefix string, numbers []int64) (has bool, err error) {
	if len(numbers) == 0 {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.Limit(keysTimeout))
	defer cancel()
	var texts []string
	read := func(ctx context.Context, c *clientv3.Client) error {
		latestFirst := clientv3.WithSort(clientv3.SortByModRevision, clientv3.SortDescend)
		found, err := c.Get(ctx, prefix, clientv3.WithPrefix(), latestFirst, clientv3.WithLimit(maxKeys))
		if err != nil {
			return err
		}
		for _, kv := range found.Kvs {
			texts = append(texts, string(kv.Key), string(kv.Value))
		}
		return nil
	}
	err = s.Hosts.Client().Retry(ctx, "the keys under "+prefix+" are read", s.Hosts.Present(), read, nil)
	all := strings.Join(texts, " ")
	return !slices.ContainsFunc(numbers, func(number int64) bool { return !strings.Contains(all, strconv.FormatInt(number, 10)) }), err
}
