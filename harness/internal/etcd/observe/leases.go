package observe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Leases returns the state of the leases in ids, and of any other lease that is attached to a key under prefix, sorted by ID.
// Each view has the remaining TTL, the keys that the lease lists, and the keys that were found with that lease. Remaining is
// negative if the lease does not exist. now provides the timestamps before and after each request.
func Leases(ctx context.Context, t Target, ids []int64, prefix string, now func() time.Duration) (views []harness.LeaseView, err error) {
	err = withClient([]Target{t}, func(c *clientv3.Client) error {
		found, err := keysByLease(ctx, c, t, prefix)
		if err != nil {
			return err
		}
		wanted := slices.AppendSeq(slices.Clone(ids), maps.Keys(found))
		slices.Sort(wanted)
		for _, id := range slices.Compact(wanted) {
			asked := now()
			view, err := lease(ctx, c, id)
			if err != nil {
				return fmt.Errorf("query etcd on %s for lease %x: %w", t.Host, id, err)
			}
			view.Asked = asked
			view.At = now()
			if view.Remaining < 0 && view.Granted == 0 && len(found[id]) > 0 { // it may have expired since its keys were read
				if found, err = keysByLease(ctx, c, t, prefix); err != nil {
					return err
				}
			}
			view.Found = append([]string{}, found[id]...)
			views = append(views, view)
		}
		return nil
	})
	return views, err
}

// keysByLease maps leases to the keys under prefix that have them, in byte order. The traffic writes leased keys only under
// "lease/".
func keysByLease(ctx context.Context, c *clientv3.Client, t Target, prefix string) (map[int64][]string, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	// Do not use WithKeysOnly: etcd 3.7 serves such a request from its index, which has no lease IDs.
	resp, err := c.Get(ctx, prefix+"lease/", clientv3.WithPrefix())
	if err != nil {
		return nil, fmt.Errorf("read the leased keys from %s: %w", t.Host, err)
	}
	found := map[int64][]string{}
	for _, kv := range resp.Kvs {
		if kv.Lease != 0 {
			found[kv.Lease] = append(found[kv.Lease], string(kv.Key))
		}
	}
	return found, nil
}

func lease(ctx context.Context, c *clientv3.Client, id int64) (harness.LeaseView, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	view := harness.LeaseView{ID: id, Remaining: -time.Second, Keys: []string{}}
	resp, err := c.TimeToLive(ctx, clientv3.LeaseID(id), clientv3.WithAttachedKeys())
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return view, nil
	}
	if err != nil {
		return view, err
	}
	view.Remaining = time.Duration(resp.TTL) * time.Second // -1: the cluster does not know it
	view.Granted = time.Duration(resp.GrantedTTL) * time.Second
	for _, k := range resp.Keys {
		view.Keys = append(view.Keys, string(k))
	}
	slices.Sort(view.Keys)
	return view, nil
}
