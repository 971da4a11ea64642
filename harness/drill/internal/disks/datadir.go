package disks

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// DataDir is where a host's etcd has its data: the directory, the database and the write-ahead
// log.
type DataDir struct{ Dir, DB, WAL string }

// List lists etcd's files on all hosts concurrently. It takes tens of milliseconds, which add to the measured outage.
func (s *Searcher) List(ctx context.Context) []harness.HostDisk {
	disks := crew.Map(s.hosts.Present(), func(h harness.Host) harness.HostDisk { return s.disk(ctx, h) })
	return slices.DeleteFunc(disks, func(d harness.HostDisk) bool { return d.Host == "" })
}

// disk looks at one host. It returns the zero value if the host is gone.
func (s *Searcher) disk(ctx context.Context, h harness.Host) harness.HostDisk {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	is, err := s.lookAt(ctx, h)
	s.hosts.NoteLost(h, err)
	switch {
	case errors.Is(err, harness.ErrHostGone):
		return harness.HostDisk{}
	case errors.Is(err, harness.ErrHostOff):
		is = harness.HostDisk{Off: true}
	case err != nil:
		is = harness.HostDisk{Error: err.Error()}
	}
	is.Host = h.Name()
	is.At = s.recorder.Now()
	return is
}

func (s *Searcher) lookAt(ctx context.Context, h harness.Host) (is harness.HostDisk, err error) {
	at := s.hosts.DataDir(h.Name())
	if etcd, err := h.Etcd(ctx); err == nil && etcd.DataDir != "" { // a recovery may have moved the data
		at = DataDir{Dir: etcd.DataDir, DB: etcd.DataDir + "/member/snap/db", WAL: etcd.WALDir}
	}
	manifest := s.provider.SettingsFile(h.Name())
	out, err := h.Run(ctx, at.script(manifest))
	if err != nil {
		return is, err
	}
	if out.ExitCode != 0 || out.Dropped > 0 {
		return is, fmt.Errorf("inspect the disk of %s: exit status %d: %s", h.Name(), out.ExitCode, strings.TrimSpace(out.Stderr))
	}
	if is.Manifest, is.Files, err = at.parseListing(out.Stdout, manifest); err != nil {
		return is, fmt.Errorf("inspect the disk of %s: %w", h.Name(), err)
	}
	heads, err := ReadHeads(ctx, h, at.DB, is.OldestLog())
	is.Database = heads.IsDatabase
	is.LogRestored = heads.LogRestored
	if heads.LogWritten {
		is.LogHead = hex.EncodeToString(heads.Log[:])
	}
	return is, err
}

// script returns a shell script that prints the manifest's hash, and the inode of every entry in etcd's directories. The script
// fails if an entry cannot be read.
func (at DataDir) script(manifest string) string {
	return fmt.Sprintf(`set -e
if test -e %[1]s; then sha256sum %[1]s; fi
for d in '%[2]s' '%[3]s'; do
if test -e "$d"; then find "$d" -exec ls -di {} ';'; fi
done`, words.Quote(manifest), at.Dir, at.WAL)
}

// parseListing parses the script's output. It skips the temporary files that a running etcd creates and renames.
func (at DataDir) parseListing(printed, manifestPath string) (manifest string, files []harness.DiskFile, err error) {
	files = []harness.DiskFile{}
	for line := range strings.Lines(printed) {
		line = strings.TrimSuffix(line, "\n")
		first, name, _ := strings.Cut(line, " ")
		if strings.TrimSpace(name) == manifestPath {
			manifest = password.Salted(first)
			continue
		}
		inode, err := strconv.ParseUint(first, 10, 64)
		if err != nil {
			return "", nil, fmt.Errorf("expected an inode and a file name, got %q", line)
		}
		if ext := path.Ext(name); at.isDirectory(name) || name == at.DB || ext == harness.LogExt || ext == harness.SnapshotExt {
			files = append(files, harness.DiskFile{Path: name, Inode: inode})
		}
	}
	slices.SortFunc(files, func(a, b harness.DiskFile) int { return strings.Compare(a.Path, b.Path) })
	return manifest, slices.Compact(files), nil // a WAL inside the data directory is listed twice
}

// isDirectory reports whether this is one of the directories that etcd has its data in.
func (at DataDir) isDirectory(name string) bool {
	return slices.Contains([]string{at.Dir, path.Join(at.Dir, "member"), path.Dir(at.DB), at.WAL}, name)
}
