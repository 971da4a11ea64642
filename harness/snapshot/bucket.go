package snapshot

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/store"
)

// locateObject finds the object that a location in S3 means.
func locateObject(ctx context.Context, location string, q Query) (*Source, error) {
	b, key, err := store.OpenBucket(ctx, location, q.S3)
	if err != nil {
		return nil, fmt.Errorf("find the snapshot: %w", err)
	}
	s, err := below(ctx, b, key, q)
	if err != nil {
		return nil, errors.Join(err, b.Close())
	}
	s.close = b.Close
	return s, nil
}

// below chooses the newest snapshot below a key, as below a folder; if there is none, the
// object of that very key. A key that ends in a star stands for the newest of all that
// begin so. In this order no more need be listed than is asked for, which may be all
// that the credentials allow.
func below(ctx context.Context, b *store.Bucket, key string, q Query) (*Source, error) {
	prefix, begins := strings.CutSuffix(key, "*")
	if !begins {
		if prefix = strings.TrimRight(key, "/"); prefix != "" {
			prefix += "/"
		}
	}
	all, err := b.Below(ctx, prefix)
	if err != nil {
		return nil, fmt.Errorf("find the snapshot: %w", err)
	}
	folder := prefix[:strings.LastIndex(prefix, "/")+1]
	s, none := chooseFrom(ctx, b.At(prefix), candidates(b, all, folder), q)
	if !IsNone(none) {
		return s, none
	}
	others := 0 // that begin so
	if !begins && key != "" && !strings.HasSuffix(key, "/") {
		if all, err = b.Below(ctx, key); err != nil {
			return nil, fmt.Errorf("find the snapshot: %w", err)
		}
		for _, o := range all {
			if o.Name == key {
				return objectOf(b, key, o.Modified, o.Bytes), nil
			}
			if !strings.HasPrefix(o.Name, prefix) {
				others++
			}
		}
	}
	return nil, fmt.Errorf("%w%s", none, hintOthers(b.At(key), others))
}

func candidates(b *store.Bucket, all []store.Object, folder string) (found []candidate) {
	for _, o := range all {
		name := strings.TrimPrefix(o.Name, folder)
		if o.Bytes == 0 && strings.HasSuffix(o.Name, "/") { // which stands for a folder
			continue
		}
		found = append(found, candidate{
			name: name, modified: o.Modified, bytes: o.Bytes,
			open: func(ctx context.Context) (io.ReadCloser, error) {
				head, err := b.Head(ctx, o.Name, dataset.SniffBytes)
				return io.NopCloser(bytes.NewReader(head)), err
			},
			source: func() (*Source, error) { return objectOf(b, o.Name, o.Modified, o.Bytes), nil },
		})
	}
	return found
}

func objectOf(b *store.Bucket, key string, modified time.Time, bytes int64) *Source {
	return &Source{Taken: modified, Bytes: bytes, send: func(ctx context.Context, w io.Writer) (time.Time, error) {
		got, err := b.Get(ctx, key, w)
		return got.Modified, err
	}}
}

// hintOthers says how to ask for keys that begin as what was asked for, and do not lie
// below it. They may be another cluster's, so they are not taken unasked.
func hintOthers(asked string, n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; keys that begin with %s, and do not lie below it: %d, of which %[1]s* stands for the newest", asked, n)
}
