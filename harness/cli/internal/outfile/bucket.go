package outfile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const bucketScheme = "s3://"

// objectTimeout bounds one operation on an object.
const objectTimeout = 2 * time.Minute

// withObject opens the store of s3://BUCKET/PATH/FILE, and calls do with the object's name in it.
func withObject(url string, do func(ctx context.Context, s store.Store, name string) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), objectTimeout)
	defer cancel()
	// Collapse double slashes, which occur if $(RESULTS) in a generated CronJob ends in a slash.
	dir, name := path.Split(strings.ReplaceAll(strings.TrimPrefix(url, bucketScheme), "//", "/"))
	if dir == "" || name == "" {
		return hint.Add(fmt.Errorf("%s has no object name", url), "pass s3://BUCKET/PATH/FILE")
	}
	s, err := store.Open(ctx, bucketScheme+dir, store.Options{})
	if err != nil {
		return err
	}
	defer s.Close()
	return do(ctx, s, name)
}

// checkObject returns an error unless the object may be replaced.
func checkObject(url string) error {
	start, err := readObject(url, startSize)
	if errors.Is(err, store.ErrUnchecked) {
		return foreign(url)
	} else if err != nil {
		return err
	}
	return checkContent(url, start)
}

// probeBucket tests write access by creating and removing a temporary object next to the target.
func probeBucket(url string) error {
	return withObject(url, func(ctx context.Context, s store.Store, name string) error {
		name += ".draft"
		if _, err := s.Put(ctx, name, int64(len(name)), strings.NewReader(name)); err != nil {
			return err
		}
		return s.Remove(ctx, name)
	})
}

// readObject returns about the first limit bytes of an object, or nil if it does not exist.
func readObject(url string, limit int) ([]byte, error) {
	start := limitedBuffer{limit: limit}
	err := withObject(url, func(ctx context.Context, s store.Store, name string) error {
		_, err := s.Get(ctx, name, &start)
		if errors.Is(err, store.ErrNotFound) || len(start.text) >= limit {
			return nil
		}
		return err
	})
	return start.text, err
}

// limitedBuffer ends a download, because the object may be a backup.
type limitedBuffer struct {
	text  []byte
	limit int
}

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if len(b.text) >= b.limit {
		return 0, io.ErrShortWrite
	}
	b.text = append(b.text, p...)
	return len(p), nil
}

func removeObject(url string) error {
	return withObject(url, func(ctx context.Context, s store.Store, name string) error {
		if err := s.Remove(ctx, name); !errors.Is(err, store.ErrNotFound) {
			return err
		}
		return nil
	})
}

// writeObject uploads the output of write. Without any output, as after an internal error, it leaves no object.
func writeObject(url string, write func(io.Writer) error) error {
	var text bytes.Buffer
	if err := write(&text); err != nil {
		return err
	}
	if text.Len() == 0 {
		return removeObject(url)
	}
	return withObject(url, func(ctx context.Context, s store.Store, name string) error {
		_, err := s.Put(ctx, name, int64(text.Len()), bytes.NewReader(text.Bytes()))
		return err
	})
}
