package download

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

const (
	stagingPrefix = ".download-"
	maxStagingAge = 24 * time.Hour
	cacheHint     = "set XDG_CACHE_HOME to a writable directory with free space"
)

// Cached returns the release's directory in the cache, and the programs among names that it lacks. It creates nothing.
func (r Release) Cached(names ...string) (dir string, missing []string, err error) {
	if err := r.Validate(); err != nil {
		return "", nil, err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", nil, hint.Add(fmt.Errorf("find a directory for Kubernetes' programs: %w", err), cacheHint)
	}
	dir = filepath.Join(cache, "firedrill", "kubernetes-"+r.tag()+"-linux-"+runtime.GOARCH)
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
			missing = append(missing, name)
		}
	}
	return dir, missing, nil
}

// Fetch returns a directory with the named programs. It downloads the missing ones, and reports the progress to say.
// Several processes may call it at once, because a program gets its name only after it is verified.
func (r Release) Fetch(ctx context.Context, names []string, say func(format string, args ...any)) (string, error) {
	dir, missing, err := r.Cached(names...)
	if err != nil || len(missing) == 0 {
		return dir, err
	}
	removeAbandoned(dir)
	say("downloading Kubernetes %s into %s, once", r.tag(), dir)
	for i, name := range missing {
		progress := func(amount string) { say("  %s (%d of %d): %s", name, i+1, len(missing), amount) }
		err := r.install(ctx, dir, name, progress)
		if ctx.Err() != nil {
			err = context.Cause(ctx) // an interrupt needs no hint
		}
		if _, isLocal := errors.AsType[*os.PathError](err); isLocal {
			err = hint.Add(err, cacheHint)
		}
		if err != nil {
			return "", fmt.Errorf("download %s for Kubernetes %s: %w", name, r.tag(), err)
		}
	}
	return dir, nil
}

// install downloads a program into a staging directory, and moves it to dir.
func (r Release) install(ctx context.Context, dir, name string, progress func(string)) error {
	from, err := r.sourceOf(name)
	if err != nil {
		return err
	}
	sum, err := from.checksum(ctx)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	staging, err := os.MkdirTemp(dir, stagingPrefix)
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(staging) }()
	fetched, program := filepath.Join(staging, path.Base(from.url.Path)), filepath.Join(staging, name)
	if err := writeExecutable(fetched, func(w io.Writer) error { return from.copyVerified(ctx, w, sum, progress) }); err != nil {
		return err
	}
	if from.isArchive {
		if err := writeExecutable(program, func(w io.Writer) error { return extract(w, fetched, name) }); err != nil {
			return fmt.Errorf("unpack %s: %w", from.url.Redacted(), err)
		}
	}
	return os.Rename(program, filepath.Join(dir, name))
}

// writeExecutable creates a file that every user can run, because hosts and sandboxes have other users. It syncs the
// file, because the cache is not verified again.
func writeExecutable(name string, write func(io.Writer) error) error {
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	if err := write(file); err != nil {
		return errors.Join(err, file.Close())
	}
	return errors.Join(file.Chmod(0o755), file.Sync(), file.Close())
}

// extract copies one file of a tar.gz archive to w.
func extract(w io.Writer, archive, name string) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		return err
	}
	entries := tar.NewReader(unzipped)
	for {
		entry, err := entries.Next()
		switch {
		case errors.Is(err, io.EOF):
			return fmt.Errorf("the archive has no file %s", name)
		case err != nil:
			return err
		case entry.Typeflag == tar.TypeReg && path.Clean(entry.Name) == name:
			_, err := io.Copy(w, entries)
			return err
		}
	}
}

// removeAbandoned removes the staging directories of killed processes. It ignores errors, because they only waste space.
func removeAbandoned(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && strings.HasPrefix(entry.Name(), stagingPrefix) && time.Since(info.ModTime()) > maxStagingAge {
			_ = os.RemoveAll(filepath.Join(dir, entry.Name()))
		}
	}
}
