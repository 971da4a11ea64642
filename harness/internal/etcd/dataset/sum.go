package dataset

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

// keysPerPass bounds the memory of sum to about 70 MiB. A database with more keys is read several times.
const keysPerPass = 500_000

// change is a record of the key bucket. Its slices point into the mapped file.
type change struct{ key, revision, record []byte }

// sum digests the last revision of each key, in byte order.
func sum(ctx context.Context, records *bolt.Bucket, traffic string, perPass int) (info Info, err error) {
	if newest, _ := records.Cursor().Last(); newest != nil {
		info.Revision = mvcc.BytesToRev(newest).Main
	}
	digest := observe.NewDigest()
	var changes []change
	var after []byte
	for {
		if changes, err = lastChanges(ctx, records, after, perPass, changes[:0]); err != nil {
			return info, err
		}
		for _, c := range changes {
			if err := c.addTo(digest, traffic); err != nil {
				return info, err
			}
			after = c.key
		}
		if len(changes) < perPass {
			info.Dataset = digest.Sum()
			return info, nil
		}
	}
}

func (c change) addTo(digest *observe.Digest, traffic string) error {
	if mvcc.IsTombstone(c.revision) {
		return nil
	}
	if traffic != "" && bytes.HasPrefix(c.key, []byte(traffic)) {
		return fmt.Errorf("the snapshot contains %q, under the prefix reserved for the drill's clients", c.key)
	}
	var kv mvccpb.KeyValue
	if err := proto.Unmarshal(c.record, &kv); err != nil {
		return fmt.Errorf("decode the record of revision %x: %w", c.revision, err)
	}
	if kv.Lease != 0 || bytes.HasPrefix(c.key, []byte(harness.AppPrefix)) {
		return nil // see harness.Dataset
	}
	return digest.Add(kv.Key, kv.Value, kv.ModRevision)
}

// lastChanges appends the last change of each of the n keys that follow a key to an empty list.
func lastChanges(ctx context.Context, records *bolt.Bucket, after []byte, n int, list []change) ([]change, error) {
	var last []byte // no key beyond it can be among the first n
	cursor := records.Cursor()
	seen := 0
	for revision, record := cursor.First(); revision != nil; revision, record = cursor.Next() {
		seen++
		if seen%pace == 0 && ctx.Err() != nil {
			return nil, ctx.Err()
		}
		key, err := keyOf(record)
		if err != nil {
			return nil, fmt.Errorf("decode the record of revision %x: %w", revision, err)
		}
		// This also skips the record without a key that --bump-revision leaves behind.
		if bytes.Compare(key, after) <= 0 || (last != nil && bytes.Compare(key, last) > 0) {
			continue
		}
		list = append(list, change{key, revision, record})
		if len(list) > n+n/2 {
			list = firstKeys(list, n)
			if len(list) == n {
				last = list[n-1].key
			}
		}
	}
	return firstKeys(list, n), nil
}

// firstKeys sorts changes, and keeps the newest of each of the first n keys.
func firstKeys(list []change, n int) []change {
	slices.SortFunc(list, func(a, b change) int {
		return cmp.Or(bytes.Compare(a.key, b.key), bytes.Compare(b.revision, a.revision))
	})
	list = slices.CompactFunc(list, func(a, b change) bool { return bytes.Equal(a.key, b.key) })
	return list[:min(n, len(list))]
}

// keyOf returns the key of an encoded mvccpb.KeyValue. It copies nothing if the key comes first, as etcd writes it.
func keyOf(record []byte) ([]byte, error) {
	const keyField = 1
	if field, kind, at := protowire.ConsumeTag(record); field == keyField && kind == protowire.BytesType {
		key, length := protowire.ConsumeBytes(record[at:])
		return key, protowire.ParseError(length)
	}
	var kv mvccpb.KeyValue
	err := proto.Unmarshal(record, &kv)
	return kv.Key, err
}
