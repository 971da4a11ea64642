package watchdog

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
)

// erasePath is an empty file on a host whose disk must not outlive the harness.
const erasePath = "/.firedrill-erase"

// MarkForErasure makes a host erase its disk if the harness is gone.
func MarkForErasure(ctx context.Context, h harness.Host) error {
	return h.Upload(ctx, erasePath, 0o600, strings.NewReader(""))
}

// MustErase reports whether MarkForErasure was called for the host on which this process runs.
func MustErase() bool {
	_, err := os.Stat(erasePath)
	return err == nil
}

// Erase removes every file below a directory of a host, except the spared entries, the kernel's file systems and what the
// runtime has mounted.
func Erase(dir string, spared ...string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if slices.Contains([]string{"/proc", "/sys", "/dev"}, path) || slices.Contains(spared, e.Name()) {
			continue
		}
		if gone := os.RemoveAll(path); gone != nil && !errors.Is(gone, syscall.EBUSY) && !errors.Is(gone, syscall.EROFS) {
			err = errors.Join(err, gone)
		}
	}
	return err
}
