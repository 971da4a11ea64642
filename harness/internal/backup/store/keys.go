package store

import (
	"context"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Bucket gives read-only access to an S3 bucket that other tools write to. Unlike a Store, it lists objects with any key, so
// that the newest backup can be found.
type Bucket struct{ bucket bucket }

// OpenBucket opens the bucket at s3://BUCKET[/KEY], and also returns KEY, which may be a key or a prefix. It sends no S3
// request.
func OpenBucket(ctx context.Context, location string, o Options) (b *Bucket, key string, err error) {
	where, ok := strings.CutPrefix(location, "s3://")
	name, key, _ := strings.Cut(where, "/")
	if !ok || name == "" || strings.Contains(name, ":") || strings.ContainsAny(where, "@?#") || !printable(where) {
		return nil, "", errNoLocation
	}
	b = &Bucket{bucket{name: name}}
	if err := b.bucket.connect(ctx, o); err != nil {
		return nil, "", attempt{"open store", b.bucket.String()}.failed(err)
	}
	return b, key, nil
}

// Below returns the objects whose keys begin with prefix, sorted by key and without their SHA-256. Their names are their keys.
func (b *Bucket) Below(ctx context.Context, prefix string) ([]Object, error) {
	return b.bucket.below(ctx, attempt{"list", b.At(prefix)}, prefix)
}

// Get writes the object with exactly this key to w, as a Store does. It also accepts an object without firedrill's checksum;
// see Object.Checked.
func (b *Bucket) Get(ctx context.Context, key string, w io.Writer) (Object, error) {
	return b.bucket.get(ctx, attempt{"get", b.At(key)}, key, true, w)
}

// Look describes the object with exactly this key. It requires only permission to get that object.
func (b *Bucket) Look(ctx context.Context, key string) (Object, error) {
	return b.bucket.look(ctx, attempt{"stat", b.At(key)}, key)
}

// At returns an object's location in a form that can be printed.
func (b *Bucket) At(key string) string {
	if !printable(key) {
		key = strconv.Quote(key)
	}
	return b.bucket.String() + "/" + key
}

func printable(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl)
}

// Close closes connections. No operation may be running.
func (b *Bucket) Close() error { return b.bucket.Close() }
