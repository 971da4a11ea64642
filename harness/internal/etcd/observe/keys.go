package observe

import (
	"context"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Keys reads every key at a revision through one member, in byte order, and calls take with each and the length of its
// value. take must not keep the key. Memory does not grow with the number of keys.
func Keys(ctx context.Context, t Target, revision int64, take func(key []byte, value int) error) error {
	return KeyValues(ctx, t, revision, func(key, value []byte) error { return take(key, len(value)) })
}

// KeyValues is Keys with the values, which take must not keep either.
func KeyValues(ctx context.Context, t Target, revision int64, take func(key, value []byte) error) error {
	return withClient([]Target{t}, func(c *clientv3.Client) error {
		return readAll(ctx, c, t, revision, stallTimeout, func(kvs []*mvccpb.KeyValue) error {
			for _, kv := range kvs {
				if err := take(kv.Key, kv.Value); err != nil {
					return err
				}
			}
			return nil
		})
	})
}
