//go:build linux

package process

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// enoughBytes is the least that a drill of three members needs: a copy of our
// program, and two preallocated 64 MB segments of write-ahead log for each.
const enoughBytes = 1 << 30

// checkFileSystem detects a noexec mount or a shortage of space before either can make etcd fail during a drill.
func checkFileSystem(base string) error {
	var st unix.Statfs_t
	if err := unix.Statfs(base, &st); err != nil {
		return fmt.Errorf("inspect the file system of %s: %w", base, err)
	}
	return judgeFileSystem(base, st)
}

func judgeFileSystem(base string, st unix.Statfs_t) error {
	if st.Flags&unix.ST_NOEXEC != 0 {
		return hint.Add(fmt.Errorf("cannot use %s: its file system is mounted noexec, but the hosts must run programs from it", base),
			"set TMPDIR to a directory on another file system")
	}
	if free := st.Bavail * uint64(st.Bsize); free < enoughBytes {
		return hint.Add(fmt.Errorf("cannot use %s: only %d MiB is free, but a drill requires %d MiB", base, free>>20, enoughBytes>>20),
			"free up disk space, or set TMPDIR to a directory on another file system")
	}
	return nil
}

// checkKernel checks for pidfd_open, the only system call for which there is no fallback on older kernels.
func checkKernel() error {
	fd, err := unix.PidfdOpen(os.Getpid(), 0)
	if err != nil {
		return hint.Add(fmt.Errorf("open a handle to a process: %w", err), "the process runtime needs Linux 5.3 or later; use --runtime container")
	}
	return unix.Close(fd)
}

// checkPrograms looks at the etcd tools that the user wants on the hosts.
func checkPrograms(dir string) error {
	for _, tool := range etcdTools {
		path := filepath.Join(dir, tool)
		info, err := os.Stat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return hint.Add(fmt.Errorf("cannot use etcd from %s: there is no %s", dir, path),
				"set --etcd-bin to a directory that contains etcd, etcdctl and etcdutl, such as a release of etcd 3.5 or later")
		}
		if err != nil {
			return fmt.Errorf("cannot use etcd from %s: %w", dir, err)
		}
		if !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
			return hint.Add(fmt.Errorf("cannot use etcd from %s: %s is not an executable file", dir, path), "chmod +x %s", path)
		}
	}
	return nil
}
