package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// locateObject finds the snapshot at a location in S3.
func locateObject(ctx context.Context, location string, q Query) (*Source, error) {
	b, key, err := store.OpenBucket(ctx, location, q.S3)
	if err != nil {
		return nil, fmt.Errorf("find the snapshot: %w", err)
	}
	s, err := chooseInBucket(ctx, b, key, q)
	if err != nil {
		return nil, errors.Join(err, b.Close())
	}
	s.close = b.Close
	return s, nil
}

// chooseInBucket chooses the newest snapshot under a key, which it treats as a folder. If that folder has no snapshot,
// it takes the object with exactly that key. A key that ends in a star is a prefix. This order avoids listing more than the user asked for,
// because the credentials may allow no more.
func chooseInBucket(ctx context.Context, b *store.Bucket, key string, q Query) (*Source, error) {
	prefix, isPattern := strings.CutSuffix(key, "*")
	if !isPattern {
		prefix = strings.TrimRight(key, "/")
		if prefix != "" {
			prefix += "/"
		}
	}
	mayBeObject := !isPattern && key != "" && !strings.HasSuffix(key, "/")

	all, err := b.Below(ctx, prefix)
	if err == nil {
		var found []candidate
		for _, o := range all {
			if o.Bytes > 0 || !strings.HasSuffix(o.Name, "/") { // other objects are placeholders for folders
				found = append(found, candidateOf(o.Name[strings.LastIndex(prefix, "/")+1:], o.Tier, objectOf(b, o)))
			}
		}
		s, chooseErr := chooseFrom(ctx, b.At(prefix), found, q)
		if !IsNone(chooseErr) || !mayBeObject {
			return s, chooseErr
		}

		inFolder := len(all)
		all, err = b.Below(ctx, key)
		keyExists := len(all) > 0 && all[0].Name == key
		if err == nil && !keyExists {
			return nil, fmt.Errorf("%w%s", chooseErr, hintOthers(b.At(key), len(all)-inFolder))
		}
	}

	if mayBeObject && (err == nil || errors.Is(err, fs.ErrPermission)) {
		var o store.Object
		o, err = b.Look(ctx, key)
		if err == nil {
			return objectOf(b, o), nil
		}
	}
	return nil, fmt.Errorf("find the snapshot: %w", err)
}

// candidateOf returns an object as a candidate. Azure calls its offline tier Archive. Google's ARCHIVE and Amazon's
// GLACIER_IR can be read at once.
func candidateOf(name, tier string, s *Source) candidate {
	c := candidate{name: name, modified: s.Taken, bytes: s.Bytes, source: func() (*Source, error) { return s, nil }}
	if tier == "GLACIER" || tier == "DEEP_ARCHIVE" || tier == "Archive" {
		c.archived = tier
	}

	c.open = func(ctx context.Context) (io.ReadCloser, error) {
		if s.Bytes == 0 { // a store refuses to get an empty object
			return io.NopCloser(strings.NewReader("")), nil
		}
		ctx, cancel := context.WithCancel(ctx)
		r, w := io.Pipe()
		go func() { w.CloseWithError(crew.Surely(func() error { _, err := s.send(ctx, w); return err })) }()
		return transfer{r, cancel}, nil
	}
	return c
}

type transfer struct {
	io.Reader
	cancel func()
}

// Close ends the transfer, and waits until the sender has closed the pipe.
func (t transfer) Close() error {
	t.cancel()
	_, _ = io.Copy(io.Discard, t.Reader)
	return nil
}

func objectOf(b *store.Bucket, o store.Object) *Source {
	return &Source{Taken: o.Modified, Bytes: o.Bytes, send: func(ctx context.Context, w io.Writer) (time.Time, error) {
		got, err := b.Get(ctx, o.Name, w)
		return got.Modified, err
	}}
}

// hintOthers says how to ask for the n keys that have the requested key as a prefix, but are not in that folder. They may
// belong to another cluster, so they are used only on request.
func hintOthers(asked string, n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; keys that begin with %s but are outside that folder: %d (pass %[1]s* to use the newest)", asked, n)
}
