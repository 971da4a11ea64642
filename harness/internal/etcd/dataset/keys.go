package dataset

import (
	"context"
	"encoding/binary"
	"io"
	"maps"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"
)

// Key is a version of a key of a database. Its value stays in the file, which must remain open.
type Key struct {
	Name              string
	Leased            bool
	Created, Modified int64 // revisions
	Deleted           int64 // the revision at which this version was deleted; 0 if it is current, or was overwritten
	Previous          *Key  // the version before it, even across a deletion; only History sets it
	record            *io.SectionReader
}

// Value reads the value from the file.
func (k *Key) Value() ([]byte, error) {
	record := make([]byte, k.record.Size())
	if _, err := k.record.ReadAt(record, 0); err != nil {
		return nil, err
	}
	var kv mvccpb.KeyValue
	err := proto.Unmarshal(record, &kv)
	return kv.Value, err
}

// Keys returns the selected keys that a cluster would have if it was restored from the database, in byte order. It also does the
// work of CheckPages, in the same pass. It does not map the file, so its memory follows the selected keys.
func Keys(ctx context.Context, file io.ReaderAt, selects func(key []byte) bool) ([]*Key, error) {
	return readKeys(ctx, file, selects, false)
}

// History is Keys with the deleted keys, and with the earlier versions that no compaction has removed. A compaction removes the
// oldest versions of a key first, so those that remain have no gaps.
func History(ctx context.Context, file io.ReaderAt, selects func(key []byte) bool) ([]*Key, error) {
	return readKeys(ctx, file, selects, true)
}

func readKeys(ctx context.Context, file io.ReaderAt, selects func(key []byte) bool, withHistory bool) ([]*Key, error) {
	keys := map[string]*Key{}
	history := string(schema.Key.Name())
	err := walkPages(ctx, file, func(bucket string, p page, e element) error {
		if bucket != history {
			return nil
		}
		record, err := p.read(e.valueAt, e.valueBytes)
		if err != nil {
			return err
		}
		var kv mvccpb.KeyValue
		switch name, err := keyOf(record); {
		case err != nil:
			return damagedPages("page %d has an unreadable key", p.id)
		case len(name) == 0 || !selects(name): // --bump-revision leaves a record without a key
		case mvcc.IsTombstone(e.key):
			if !withHistory {
				delete(keys, string(name))
			} else if last := keys[string(name)]; last != nil {
				last.Deleted = int64(binary.BigEndian.Uint64(e.key))
			}
		case proto.Unmarshal(record, &kv) != nil:
			return damagedPages("page %d has an unreadable value", p.id)
		default:
			k := &Key{
				Name: string(name), Leased: kv.Lease != 0, Created: kv.CreateRevision, Modified: kv.ModRevision,
				record: io.NewSectionReader(p.all, e.valueAt, e.valueBytes),
			}
			if withHistory {
				k.Previous = keys[k.Name]
			}
			keys[k.Name] = k
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Values(keys), func(a, b *Key) int { return strings.Compare(a.Name, b.Name) }), nil
}
