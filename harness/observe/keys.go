package observe

import (
	"context"
	"fmt"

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

// Count returns the number of keys at a revision.
func Count(ctx context.Context, t Target, revision int64) (keys int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, stallTimeout)
	defer cancel()
	err = withClient([]Target{t}, func(c *clientv3.Client) error {
		resp, err := c.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithRev(revision), clientv3.WithSerializable(), clientv3.WithCountOnly())
		if err != nil {
			return fmt.Errorf("count the keys of %s at revision %d: %w", t.Host, revision, err)
		}
		keys = resp.Count
		return nil
	})
	return keys, err
}

// DBSize returns the size of one member's database file in bytes.
func DBSize(ctx context.Context, t Target) (bytes int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	err = withClient([]Target{t}, func(c *clientv3.Client) error {
		says, err := c.Status(ctx, t.Endpoint)
		if err != nil {
			return fmt.Errorf("get the status of etcd on %s: %w", t.Host, err)
		}
		bytes = says.DbSize
		return nil
	})
	return bytes, err
}

// Applied waits until one member has applied a revision, for 10 s at most.
func Applied(ctx context.Context, t Target, revision int64) error {
	return withClient([]Target{t}, func(c *clientv3.Client) error {
		_, err := awaitRevision(ctx, c, t, revision, catchUpTimeout)
		return err
	})
}
