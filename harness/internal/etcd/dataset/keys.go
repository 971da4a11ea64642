package dataset

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"
)

// Key is a key of a database. Its value stays in the file, which must remain open.
type Key struct {
	Name   string
	Leased bool
	record *io.SectionReader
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
			delete(keys, string(name))
		case proto.Unmarshal(record, &kv) != nil:
			return damagedPages("page %d has an unreadable value", p.id)
		default:
			k := &Key{Name: string(name), Leased: kv.Lease != 0, record: io.NewSectionReader(p.all, e.valueAt, e.valueBytes)}
			keys[k.Name] = k
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Values(keys), func(a, b *Key) int { return strings.Compare(a.Name, b.Name) }), nil
}
