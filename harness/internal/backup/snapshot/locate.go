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
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// StandardInput is the location of a snapshot that is piped in.
const StandardInput = "-"

// Source is a snapshot that was located, and can be fetched.
type Source struct {
	Object     string    // the chosen file under the location, or "" if the location is the snapshot itself
	Among      int       // the number of files under the location
	Taken      time.Time // when the snapshot was last modified, or zero if that is not known
	Bytes      int64     // the size, or -1 if it is not known
	PassedOver []string  // newer files under the location that are not backups

	Unidentified  []string // skipped files that are newer than the newest backup, and are not known to be something else
	OtherClusters []string // backups under the location that belong, or may belong, to another cluster
	CopyOf        string   // the last file of a cluster of which the chosen one may be a copy, or ""
	Notes         []string // remarks on the choice, for the user; file names in them are not escaped
	Newest        *Newest  // nil unless a random pick took another backup
	Deltas        int      // how many of Gardener's deltas follow the snapshot

	deltas    []*backup
	dated     bool      // its name has a date
	others    []*backup // the other files under the location, without the deltas
	allDeltas []*backup
	// send writes the whole file to w, and returns when it was last modified.
	send func(ctx context.Context, w io.Writer) (taken time.Time, err error)
	// complete returns an error if the file is still being written. It is nil if the source cannot tell.
	complete func(context.Context) error
	close    func() error
}

// Close releases the source's file or connection.
func (s *Source) Close() error { return s.close() }

// Newest has the times of the newest backup: see Source and dataset.Facts.
type Newest struct{ Taken, Renewed *time.Time }

// Query says which of several snapshots is wanted, and how to access them.
type Query struct {
	S3        store.Options
	Random    bool   // pick a random backup instead of the newest
	Member    string // the name of a member of the wanted cluster, or "" for any cluster
	Unpacking Unpacking
}

// FromReader returns a source that can be fetched once. Closing it does not close r.
func FromReader(r io.Reader) *Source {
	return &Source{Bytes: -1, close: func() error { return nil }, send: func(ctx context.Context, w io.Writer) (time.Time, error) {
		return time.Time{}, copyAll(ctx, w, r)
	}}
}

// Locate finds a snapshot. The location is a file, standard input, a folder, a bucket, or a prefix that ends in a star. The
// error is a None if there is no snapshot.
func Locate(ctx context.Context, location string, q Query) (*Source, error) {
	if location == StandardInput {
		return FromReader(os.Stdin), nil
	}
	if harness.InS3(location) {
		return locateObject(ctx, location, q)
	}
	if strings.HasPrefix(location, "rclone:") {
		return locateRemote(ctx, location, q)
	}

	info, err := os.Stat(location)
	if prefix, is := strings.CutSuffix(location, "*"); is && errors.Is(err, fs.ErrNotExist) {
		dir := prefix[:strings.LastIndex(prefix, "/")+1]
		return fileBelow(ctx, filepath.Clean(dir), prefix[len(dir):], q)
	}
	if err == nil && info.IsDir() {
		return fileBelow(ctx, location, "", q)
	}
	return openFile(location)
}

// maxFiles is how many files a folder may have. People keep far fewer backups.
const maxFiles = 100_000

// fileBelow chooses a snapshot among the files under a directory whose relative paths have the prefix.
func fileBelow(ctx context.Context, dir, prefix string, q Query) (*Source, error) {
	var all []candidate
	err := filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		relative, _ := filepath.Rel(dir, path)
		hasPrefix := strings.HasPrefix(relative, prefix)
		isSubdirectory := relative != "." && e.IsDir()
		if isSubdirectory && (unwanted.MatchString(relative+"/") || !hasPrefix) {
			return fs.SkipDir
		}
		if err != nil {
			return hint.Add(err, hintUnreadable)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		// chooseFrom reports partial uploads, and reads the names of histories.
		ignored := unwanted.MatchString(relative) && !isPartOfUpload(relative) && !starterHistory.MatchString(relative)
		if e.IsDir() || ignored || !hasPrefix {
			return nil
		}

		info, err := os.Stat(path) // follows a symbolic link
		if errors.Is(err, fs.ErrNotExist) || (err == nil && !info.Mode().IsRegular()) {
			return nil // it was just removed, or is not a regular file
		}
		if err != nil {
			return err
		}

		if len(all) == maxFiles {
			return hint.Add(fmt.Errorf("there are more than %d files", maxFiles), "pass the directory that contains the backups")
		}
		all = append(all, candidate{
			name: relative, modified: info.ModTime(), bytes: info.Size(),
			open:   func(context.Context) (io.ReadCloser, error) { return os.Open(path) },
			source: func() (*Source, error) { return openFile(path) },
		})
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("look for the newest snapshot in %s: %w", dir, err)
	}
	return chooseFrom(ctx, filepath.Join(dir, prefix), all, q)
}

// unwanted matches paths that are never a complete backup of a cluster: a hidden file, a checksum, a partial upload, a chunk
// of an upload by Gardener, and the files of a drill or of fsck.
var unwanted = lazyregexp.New(`(^|/)(\.[^/]*$|` + store.DrillPrefix + `|lost\+found/|(Full|Incr)-\d+-\d+-\d+[^/]*/)|\.(sha256|part)$`)

func openFile(path string) (*Source, error) {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is not a regular file", path) // opening it could block forever
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("find the snapshot: %w", err), "pass a file written by `etcdctl snapshot save`, or a directory of such files")
	}

	f, err := os.Open(path)
	if err != nil {
		return nil, hint.Add(fmt.Errorf("open the snapshot: %w", err), "grant this user permission to read the file")
	}
	info, err = f.Stat()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the snapshot: %w", err), f.Close())
	}

	return &Source{
		Taken: info.ModTime(), Bytes: info.Size(), close: f.Close,
		send:     func(ctx context.Context, w io.Writer) (time.Time, error) { return sendFile(ctx, f, info, w) },
		complete: func(ctx context.Context) error { return checkComplete(ctx, f, info) },
	}, nil
}

// ErrChanged is wrapped by the error for a file that is still being written.
var ErrChanged = errors.New("the file is still being written")

// settleTime is how long after its last change a file may still be growing.
const settleTime = 3 * time.Second

func sendFile(ctx context.Context, f *os.File, was fs.FileInfo, w io.Writer) (time.Time, error) {
	if err := copyAll(ctx, w, f); err != nil {
		return time.Time{}, err
	}
	return was.ModTime(), checkUnchanged(f, was)
}

// checkComplete returns an error if a file is still being written. It waits first if the last change was a moment ago, or is in the
// future, as on a file server whose clock is ahead.
func checkComplete(ctx context.Context, f *os.File, was fs.FileInfo) error {
	if remaining := settleTime - max(time.Since(was.ModTime()), 0); remaining > 0 {
		if err := wait.For(ctx, remaining); err != nil {
			return context.Cause(ctx)
		}
	}
	return checkUnchanged(f, was)
}

func checkUnchanged(f *os.File, was fs.FileInfo) error {
	is, err := f.Stat()
	if err != nil {
		return fmt.Errorf("read the snapshot: %w", err)
	}
	if !is.ModTime().Equal(was.ModTime()) || is.Size() != was.Size() {
		return hint.Add(fmt.Errorf("read the snapshot: %w", ErrChanged), "try again when the backup is complete")
	}
	return nil
}

// copyAll copies from a reader until its end, or until the context is done.
func copyAll(ctx context.Context, w io.Writer, from io.Reader) error {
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
			return hint.Add(fmt.Errorf("read the snapshot: %w", end), "the snapshot could not be verified: check its disk or file server")
		}
	}
}
