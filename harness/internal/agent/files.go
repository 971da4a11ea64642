//go:build linux

package agent

import (
	"archive/tar"
	"bufio"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/ctxio"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// transfer uploads or downloads a file or a tree. A relative path starts at the root directory, as in scripts. The chroot or
// the container keeps ".." from leaving the root.
func transfer(ctx context.Context, req request, s harness.Streams) error {
	path := filepath.Join("/", req.Path)
	switch {
	case req.Path == "":
		return errors.New("the path is empty")
	case req.Verb == verbUpload:
		return writeFile(path, req.Mode, s.In)
	case req.Verb == verbUploadTree:
		return unpackInto(path, s.In)
	case req.Verb == verbDownload:
		return readFile(path, s.Out)
	}
	return zipTree(ctx, path, s.Out)
}

// writeFile replaces a file atomically by renaming. It does not sync, because a simulated power failure kills only processes,
// and the kernel's page cache survives.
func writeFile(path string, mode fs.FileMode, content io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return files.ReplaceUnsynced(path, mode.Perm(), func(draft *os.File) error {
		if err := copyInBlocks(draft, content); err != nil {
			return fmt.Errorf("write %s: %w", path, err)
		}
		keepOwner(path, draft)
		return nil
	})
}

// keepOwner gives the temporary file draft the owner of the file that it replaces, because etcd may run as that user.
func keepOwner(path string, draft *os.File) {
	var old syscall.Stat_t
	if syscall.Stat(path, &old) == nil {
		_ = draft.Chown(int(old.Uid), int(old.Gid)) // it fails on a host that has only one user
	}
}

func readFile(path string, w io.Writer) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a file", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return copyInBlocks(w, file)
}

// copyInBlocks is io.Copy with fewer system calls. It hides File.ReadFrom and File.WriteTo, which would copy 32 KiB at a time.
func copyInBlocks(to io.Writer, from io.Reader) error {
	_, err := io.CopyBuffer(struct{ io.Writer }{to}, struct{ io.Reader }{from}, make([]byte, 256<<10))
	return err
}

// unpackInto unpacks a tar stream under dir, which is made if it is not there.
func unpackInto(dir string, r io.Reader) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := files.Unpack(root, r, nil); err != nil {
		return fmt.Errorf("extract into %s: %w", dir, err)
	}
	// Drain the input that follows the end-of-archive marker.
	_, err = io.Copy(io.Discard, r)
	return err
}

// zipTree writes dir as a tar stream. It elides runs of zeros and compresses the rest, because transfers through the container
// engine are slow.
func zipTree(ctx context.Context, dir string, w io.Writer) error {
	buffered := bufio.NewWriterSize(w, 64<<10) // gzip writes 240 bytes at a time
	zipped, err := gzip.NewWriterLevel(buffered, gzip.BestSpeed)
	if err != nil {
		return err
	}
	runs := &zeroElider{to: zipped}
	return errors.Join(packFrom(ctx, dir, runs), runs.Close(), zipped.Close(), buffered.Flush())
}

// packFrom writes dir as a tar stream, names relative to dir.
func packFrom(ctx context.Context, dir string, w io.Writer) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	archive := tar.NewWriter(ctxio.Writer(ctx, w))
	if err := files.Pack(root, ".", archive, nil); err != nil {
		return fmt.Errorf("archive %s: %w", dir, err)
	}
	return archive.Close()
}
