package outfile

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/store"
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

// checkObject tests write access by creating and removing a temporary object next to the target.
func checkObject(url string) error {
	return withObject(url, func(ctx context.Context, s store.Store, name string) error {
		name += ".draft"
		if _, err := s.Put(ctx, name, int64(len(name)), strings.NewReader(name)); err != nil {
			return err
		}
		return s.Remove(ctx, name)
	})
}

func readObject(url string) ([]byte, error) {
	var text bytes.Buffer
	err := withObject(url, func(ctx context.Context, s store.Store, name string) error {
		_, err := s.Get(ctx, name, &text)
		return err
	})
	return text.Bytes(), err
}

// writeObject uploads the output of write. It skips empty output, which occurs if an internal error left a drill without a
// report.
func writeObject(url string, write func(io.Writer) error) error {
	var text bytes.Buffer
	if err := write(&text); err != nil || text.Len() == 0 {
		return err
	}
	return withObject(url, func(ctx context.Context, s store.Store, name string) error {
		_, err := s.Put(ctx, name, int64(text.Len()), bytes.NewReader(text.Bytes()))
		return err
	})
}
