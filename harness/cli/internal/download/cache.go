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
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	stagingPrefix = ".download-"
	maxStagingAge = 24 * time.Hour
	cacheHint     = "set XDG_CACHE_HOME to a writable directory with free space"
)

// release is a version of Kubernetes or of etcd.
type release interface {
	Validate() error
	// title returns the project and its version, as in "etcd v3.5.21".
	title() string
	sourceOf(program string) (source, error)
}

// cached returns a release's directory in the cache, and the programs among names that it lacks. It creates nothing.
func cached(r release, names []string) (dir string, missing []string, err error) {
	if err := r.Validate(); err != nil {
		return "", nil, err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", nil, hint.Add(fmt.Errorf("find a directory for %s: %w", r.title(), err), cacheHint)
	}
	dir = filepath.Join(cache, "firedrill", strings.ToLower(strings.ReplaceAll(r.title(), " ", "-"))+"-linux-"+runtime.GOARCH)
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
			missing = append(missing, name)
		}
	}
	return dir, missing, nil
}

// fetch returns a directory with the named programs. It downloads the missing ones, and calls say with progress messages.
// Several processes may call it at once, because each program is verified first and then renamed into place.
func fetch(ctx context.Context, r release, names []string, say func(format string, args ...any)) (string, error) {
	dir, missing, err := cached(r, names)
	if err != nil || len(missing) == 0 {
		return dir, err
	}
	files, err := filesWith(r, missing)
	if err != nil {
		return "", err
	}
	removeAbandoned(dir)
	say("downloading %s into %s (first use only)", r.title(), dir)
	for i, f := range files {
		programs := words.And(f.programs)
		progress := func(amount string) { say("  %s (%d of %d): %s", programs, i+1, len(files), amount) }
		err := f.install(ctx, dir, progress)
		if ctx.Err() != nil {
			err = context.Cause(ctx) // an interrupt needs no hint
		}
		if _, isLocal := errors.AsType[*os.PathError](err); isLocal {
			err = hint.Add(err, cacheHint)
		}
		if err != nil {
			return "", fmt.Errorf("download %s for %s: %w", programs, r.title(), err)
		}
	}
	return dir, nil
}

// wantedFile is a file on a server, and the programs to take from it.
type wantedFile struct {
	source
	programs []string
}

// filesWith returns the files that have the programs. An archive may have several.
func filesWith(r release, programs []string) (files []wantedFile, err error) {
	for _, name := range programs {
		from, err := r.sourceOf(name)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(files, func(f wantedFile) bool { return f.url.String() == from.url.String() })
		if at < 0 {
			at = len(files)
			files = append(files, wantedFile{source: from})
		}
		files[at].programs = append(files[at].programs, name)
	}
	return files, nil
}

// install downloads the file into a staging directory, and moves its programs to dir.
func (f wantedFile) install(ctx context.Context, dir string, progress func(string)) error {
	sum, err := f.checksum(ctx)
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
	fetched := filepath.Join(staging, path.Base(f.url.Path))
	if err := writeExecutable(fetched, func(w io.Writer) error { return f.copyVerified(ctx, w, sum, progress) }); err != nil {
		return err
	}
	for _, name := range f.programs {
		program := filepath.Join(staging, name)
		if f.archiveDir != "" {
			if err := writeExecutable(program, func(w io.Writer) error { return extract(w, fetched, path.Join(f.archiveDir, name)) }); err != nil {
				return fmt.Errorf("unpack %s: %w", f.url.Redacted(), err)
			}
		}
		if err := os.Rename(program, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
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

// removeAbandoned removes the staging directories of killed processes. It ignores errors, because a leftover directory only
// wastes space.
func removeAbandoned(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && strings.HasPrefix(entry.Name(), stagingPrefix) && time.Since(info.ModTime()) > maxStagingAge {
			_ = os.RemoveAll(filepath.Join(dir, entry.Name()))
		}
	}
}
