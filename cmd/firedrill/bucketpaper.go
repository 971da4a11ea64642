package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/store"
)

// bucketScheme begins the path of a paper that is an object in a bucket. Pods keep their results there.
const bucketScheme = "s3://"

// bucketLimit bounds what is done with one object of a paper.
const bucketLimit = 2 * time.Minute

// inBucket opens the store of a paper in a bucket, and does something with its object there.
func (p paper) inBucket(do func(ctx context.Context, s store.Store, name string) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), bucketLimit)
	defer cancel()
	// A manifest's value may end in a slash, after which the path goes on with another.
	in, name := path.Split(strings.ReplaceAll(strings.TrimPrefix(p.path, bucketScheme), "//", "/"))
	if in == "" || name == "" {
		return fmt.Errorf("%s: %s names no object\nhint: give s3://BUCKET/PATH/FILE", p.flag, p.path)
	}
	s, err := store.Open(ctx, bucketScheme+in, store.Options{})
	if err != nil {
		return fmt.Errorf("%s: %w", p.flag, err)
	}
	defer s.Close()
	if err := do(ctx, s, name); err != nil {
		return fmt.Errorf("%s: %w", p.flag, err)
	}
	return nil
}

// possibleInBucket writes a draft, as possible does in a directory.
func (p paper) possibleInBucket() error {
	return p.inBucket(func(ctx context.Context, s store.Store, name string) error {
		name += ".draft"
		if _, err := s.Put(ctx, name, int64(len(name)), strings.NewReader(name)); err != nil {
			return err
		}
		return s.Remove(ctx, name)
	})
}

func (p paper) beforeInBucket() ([]byte, error) {
	var text bytes.Buffer
	err := p.inBucket(func(ctx context.Context, s store.Store, name string) error {
		_, err := s.Get(ctx, name, &text)
		return err
	})
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return text.Bytes(), err
}

// replaceInBucket puts the paper, unless it is empty: a drill that broke has no report.
func (p paper) replaceInBucket(write func(io.Writer) error) error {
	var text bytes.Buffer
	if err := write(&text); err != nil || text.Len() == 0 {
		return err
	}
	return p.inBucket(func(ctx context.Context, s store.Store, name string) error {
		_, err := s.Put(ctx, name, int64(text.Len()), bytes.NewReader(text.Bytes()))
		return err
	})
}

// fromBuckets lets a command that reads reports take s3://BUCKET/PATH, in whose place it is given the JSON files there.
func fromBuckets(run func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		var files []string
		for _, arg := range args {
			if !strings.HasPrefix(arg, bucketScheme) {
				files = append(files, arg)
				continue
			}
			dir, err := os.MkdirTemp("", "firedrill-reports-")
			if err != nil {
				return err
			}
			defer os.RemoveAll(dir)
			fetched, err := fetchReports(c.Context(), arg, dir)
			if err != nil {
				return err
			}
			files = append(files, fetched...)
		}
		return run(c, files)
	}
}

func fetchReports(ctx context.Context, location, dir string) ([]string, error) {
	s, err := store.Open(ctx, location, store.Options{})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	objects, err := s.List(ctx)
	if err != nil {
		return nil, err
	}
	var files []string
	for _, o := range objects {
		if path.Ext(o.Name) != ".json" {
			continue
		}
		file := filepath.Join(dir, filepath.FromSlash(o.Name))
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return nil, err
		}
		if _, err := store.Fetch(ctx, s, o.Name, file); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		return nil, hint.Add(fmt.Errorf("%s: there is no report in this bucket", location), "run --report s3://BUCKET/PATH/FILE.json writes one")
	}
	return files, nil
}
