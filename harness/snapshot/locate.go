package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/store"
)

// StandardInput is the location of a snapshot that is piped in.
const StandardInput = "-"

// Source is a snapshot where it lies.
type Source struct {
	Object     string    // what was chosen below the location; "": the location is the snapshot itself
	Among      int       // how many files are below the location
	Taken      time.Time // when it was last modified; zero: nothing tells
	Bytes      int64     // -1: nothing tells
	PassedOver []string  // newer files below the location that are something else

	Unidentified  []string // skipped files that are newer than the newest backup, and are not known to be something else
	OtherClusters []string // backups below the location that are of another cluster, or may be
	Notes         []string // on the choice, for the user; names of files in them are not escaped
	Newest        *Newest  // nil unless a random pick took another backup
	Deltas        int      // how many of Gardener's deltas follow the snapshot

	deltas []*backup
	// send writes all of it to w, and returns when it was last modified.
	send func(ctx context.Context, w io.Writer) (taken time.Time, err error)
	// complete returns an error if the file is still being written; nil: nothing tells.
	complete func(context.Context) error
	close    func() error
}

// Close gives the source back.
func (s *Source) Close() error { return s.close() }

// Newest has the times of the newest backup: see Source and dataset.Facts.
type Newest struct{ Taken, Renewed *time.Time }

// Query says which snapshot is wanted of several, and how to reach them.
type Query struct {
	S3        store.Options
	Random    bool   // any of them; false: the newest
	Member    string // the name of a member of the wanted cluster; "": any cluster
	Unpacking Unpacking
}

// Locate finds a snapshot: a file, standard input, or one of a folder, a bucket, or a pattern, which ends in a star. The
// error is a None if there is no snapshot.
func Locate(ctx context.Context, location string, q Query) (*Source, error) {
	if location == StandardInput {
		return &Source{Bytes: -1, close: func() error { return nil }, send: func(ctx context.Context, w io.Writer) (time.Time, error) {
			return time.Time{}, pour(ctx, w, os.Stdin)
		}}, nil
	}
	if harness.InS3(location) {
		return locateObject(ctx, location, q)
	}
	if strings.HasPrefix(location, "rclone:") {
		return locateRemote(ctx, location, q)
	}
	info, err := os.Stat(location)
	if begins, is := strings.CutSuffix(location, "*"); is && errors.Is(err, fs.ErrNotExist) {
		dir := begins[:strings.LastIndex(begins, "/")+1]
		return fileBelow(ctx, filepath.Clean(dir), begins[len(dir):], q)
	}
	if err == nil && info.IsDir() {
		return fileBelow(ctx, location, "", q)
	}
	return openFile(location)
}

// maxFiles is how many files a folder may have. People keep far fewer backups.
const maxFiles = 100_000

// fileBelow chooses a snapshot below a directory, of those whose paths begin like this.
func fileBelow(ctx context.Context, dir, begins string, q Query) (*Source, error) {
	var all []candidate
	err := filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		below, _ := filepath.Rel(dir, path)
		if below != "." && e.IsDir() && (unwanted.MatchString(below+"/") || !strings.HasPrefix(below, begins)) {
			return fs.SkipDir
		}
		if err != nil {
			return hint.Add(err, hintUnreadable)
		}
		ignored := unwanted.MatchString(below) && !isPartOfUpload(below) // chooseFrom reports those
		if err := ctx.Err(); err != nil || e.IsDir() || ignored || !strings.HasPrefix(below, begins) {
			return err
		}
		info, err := os.Stat(path) // of what a symbolic link leads to
		if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			return nil // it went just now, or is not a file
		}
		if err != nil {
			return err
		}
		if len(all) == maxFiles {
			return hint.Add(fmt.Errorf("there are more than %d files", maxFiles), "name the directory that holds the backups")
		}
		all = append(all, candidate{
			name: below, modified: info.ModTime(), bytes: info.Size(),
			open:   func(context.Context) (io.ReadCloser, error) { return os.Open(path) },
			source: func() (*Source, error) { return openFile(path) },
		})
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("look for the newest snapshot in %s: %w", dir, err)
	}
	return chooseFrom(ctx, filepath.Join(dir, begins), all, q)
}

// unwanted matches paths that are never a complete backup of a cluster: a hidden file, a checksum, an upload that goes
// on, a chunk of an upload by Gardener, and what a drill or fsck keeps.
var unwanted = lazyregexp.New(`(^|/)(\.[^/]*$|` + store.DrillPrefix + `|lost\+found/|(Full|Incr)-\d+-\d+-\d+[^/]*/)|\.(sha256|part)$`)

func openFile(path string) (*Source, error) {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is not a regular file", path) // opening one may wait for ever
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("find the snapshot: %w", err), "name a file that `etcdctl snapshot save` wrote, or a directory of them")
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, hint.Add(fmt.Errorf("open the snapshot to read: %w", err), "this user needs only the right to read it")
	}
	if info, err = f.Stat(); err != nil {
		return nil, errors.Join(fmt.Errorf("open the snapshot to read: %w", err), f.Close())
	}
	return &Source{
		Taken: info.ModTime(), Bytes: info.Size(), close: f.Close,
		send:     func(ctx context.Context, w io.Writer) (time.Time, error) { return sendFile(ctx, f, info, w) },
		complete: func(ctx context.Context) error { return complete(ctx, f, info) },
	}, nil
}

// ErrChanged is wrapped by errors of a file that somebody writes to.
var ErrChanged = errors.New("somebody is writing to the file")

// copying is how long after its last change a file may still be growing.
const copying = 3 * time.Second

func sendFile(ctx context.Context, f *os.File, was fs.FileInfo, w io.Writer) (time.Time, error) {
	if err := pour(ctx, w, f); err != nil {
		return time.Time{}, err
	}
	return was.ModTime(), unchanged(f, was)
}

// complete returns an error if somebody still writes to a file. It waits if the last change was a moment ago.
func complete(ctx context.Context, f *os.File, was fs.FileInfo) error {
	if young := copying - time.Since(was.ModTime()); young > 0 && wait.For(ctx, young) != nil {
		return context.Cause(ctx)
	}
	return unchanged(f, was)
}

func unchanged(f *os.File, was fs.FileInfo) error {
	is, err := f.Stat()
	if err != nil {
		return fmt.Errorf("read the snapshot: %w", err)
	}
	if !is.ModTime().Equal(was.ModTime()) || is.Size() != was.Size() {
		return hint.Add(fmt.Errorf("read the snapshot: %w", ErrChanged), "try again when the backup is complete")
	}
	return nil
}

// pour copies all of a snapshot, unless nobody waits for it any more.
func pour(ctx context.Context, w io.Writer, from io.Reader) error {
	buffer := make([]byte, 1<<20)
	for {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		n, end := from.Read(buffer)
		if _, err := w.Write(buffer[:n]); err != nil {
			return err
		}
		if errors.Is(end, io.EOF) {
			return nil
		}
		if end != nil {
			return hint.Add(fmt.Errorf("read the snapshot: %w", end), "its content is unknown: check its disk or file server")
		}
	}
}
