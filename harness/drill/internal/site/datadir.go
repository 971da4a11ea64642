package site

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// DataDir is where a host's etcd has its data: the directory, the database and the write-ahead
// log.
type DataDir struct{ Dir, DB, WAL string }

// DataDir returns where a host was given its data. A recovery may move them: harness.EtcdState has their present place.
func (hs *Hosts) DataDir(host string) DataDir {
	flags, _ := hs.Flags(host)
	config := etcdconfig.Of(append([]string{"data-dir=" + harness.DataDir}, flags...))
	return DataDir{Dir: config.Path("data-dir"), DB: config.Path("data-dir") + "/member/snap/db", WAL: config.WALDir()}
}

// usesFaultyDisk reports whether an etcd may have data on the disk that faults apply to. On a real host whose data were
// not below harness.DiskMount, that disk is their parent directory.
func (hs *Hosts) usesFaultyDisk(host string, etcd harness.EtcdState) bool {
	disk := harness.DiskMount + "/"
	if first := hs.DataDir(host).Dir; !strings.HasPrefix(first, disk) {
		disk = path.Dir(first) + "/"
	}
	return etcd.DataDir == "" || strings.HasPrefix(etcd.DataDir+"/", disk) || strings.HasPrefix(etcd.WALDir+"/", disk)
}

// How much of a file tells whose it is. The two first pages of a database change with every
// commit. The beginning of the oldest log file is never written again, and holds what only this
// history has.
const (
	LogHead      = 4 << 10
	DatabaseHead = 8 << 10

	logEnd  = 256 // bytes at the end of LogHead, of which some are written if all before are
	magicAt = 16  // in bbolt's first page
)

var magic = []byte{0xed, 0xda, 0x0c, 0xed}

// Heads is how the files of etcd's data begin on a host.
type Heads struct {
	IsDatabase, LogWritten bool // the one begins as one, the beginning of the other is written
	IsArchive              bool // the one begins as an archive instead
	LogRestored            bool // see harness.HostDisk
	Database, Log          [sha256.Size]byte
}

// ReadHeads reads the beginnings of a database and of the oldest file of a write-ahead log, "" for no log.
func ReadHeads(ctx context.Context, h harness.Host, db, log string) (is Heads, err error) {
	pages, err := Beginning(ctx, h, db, DatabaseHead)
	if err != nil {
		return is, err
	}
	is.IsDatabase, is.IsArchive, is.Database = IsDatabase(pages), isArchive(pages), sha256.Sum256(pages)
	if log == "" {
		return is, nil
	}
	head, err := Beginning(ctx, h, log, LogHead)
	is.LogWritten, is.LogRestored, is.Log = isWritten(head), dataset.IsRestoredLog(head), sha256.Sum256(head)
	return is, err
}

// IsDatabase reports whether these are the first pages of a database.
func IsDatabase(pages []byte) bool {
	return len(pages) == DatabaseHead && bytes.Equal(pages[magicAt:magicAt+len(magic)], magic)
}

// isWritten reports whether the beginning of a log is written: its file is full of zeros before.
func isWritten(log []byte) bool {
	return len(log) == LogHead && bytes.ContainsFunc(log[LogHead-logEnd:], func(c rune) bool { return c != 0 })
}

// errEnough ends the copying of a file of which no more is wanted.
var errEnough = errors.New("no more is wanted")

// firstBytes takes the beginning of what is written to it.
type firstBytes struct {
	want int
	got  []byte
}

func (f *firstBytes) Write(p []byte) (int, error) {
	f.got = append(f.got, p[:min(len(p), f.want-len(f.got))]...)
	if len(f.got) == f.want {
		return 0, errEnough
	}
	return len(p), nil
}

// Beginning returns the first bytes of a file on a host, fewer if it is shorter, and nothing if
// there is no such file. An error says that the host cannot be asked.
func Beginning(ctx context.Context, h harness.Host, path string, most int) ([]byte, error) {
	f := &firstBytes{want: most}
	err := h.Download(ctx, path, f)
	if err == nil || len(f.got) == most {
		return f.got, nil
	}
	if errors.Is(err, harness.ErrHostOff) || errors.Is(err, harness.ErrHostGone) || errors.Is(err, harness.ErrAgentLost) {
		return nil, err
	}
	return nil, ctx.Err()
}

// lookLimit bounds a look at one host's disk.
const lookLimit = 20 * time.Second

// Disks looks at what of etcd's lies on every host, all at once. A look takes some ten
// milliseconds, by which an outage gets longer.
func (hs *Hosts) Disks(ctx context.Context) []harness.HostDisk {
	disks := parallel.Map(hs.Present(), func(h harness.Host) harness.HostDisk { return hs.disk(ctx, h) })
	return slices.DeleteFunc(disks, func(d harness.HostDisk) bool { return d.Host == "" })
}

// disk looks at one host. It returns the zero value if the host is gone.
func (hs *Hosts) disk(ctx context.Context, h harness.Host) harness.HostDisk {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	is, err := hs.lookAt(ctx, h)
	hs.NoteLost(h, err)
	switch {
	case errors.Is(err, harness.ErrHostGone):
		return harness.HostDisk{}
	case errors.Is(err, harness.ErrHostOff):
		is = harness.HostDisk{Off: true}
	case err != nil:
		is = harness.HostDisk{Error: err.Error()}
	}
	is.Host, is.At = h.Name(), hs.recorder.Now()
	return is
}

func (hs *Hosts) lookAt(ctx context.Context, h harness.Host) (is harness.HostDisk, err error) {
	at := hs.DataDir(h.Name())
	if etcd, err := h.Etcd(ctx); err == nil && etcd.DataDir != "" { // a recovery may have moved the data
		at = DataDir{Dir: etcd.DataDir, DB: etcd.DataDir + "/member/snap/db", WAL: etcd.WALDir}
	}
	manifest := harness.ManifestPath
	m, _ := hs.cluster.Member(h.Name())
	for _, f := range m.Files { // of a real host: the last file that has settings of etcd
		if len(m.Sources) > 0 && f.From == m.Sources[len(m.Sources)-1] {
			manifest = f.Path
		}
	}
	out, err := h.Run(ctx, at.script(manifest))
	if err != nil {
		return is, err
	}
	if out.ExitCode != 0 || out.Dropped > 0 {
		return is, fmt.Errorf("look at the disk of %s: exit status %d: %s", h.Name(), out.ExitCode, strings.TrimSpace(out.Stderr))
	}
	if is.Manifest, is.Files, err = at.listed(out.Stdout, manifest); err != nil {
		return is, fmt.Errorf("look at the disk of %s: %w", h.Name(), err)
	}
	heads, err := ReadHeads(ctx, h, at.DB, is.OldestLog())
	is.Database, is.LogRestored = heads.IsDatabase, heads.LogRestored
	if heads.LogWritten {
		is.LogHead = hex.EncodeToString(heads.Log[:])
	}
	return is, err
}

// script prints the hash of the manifest, and the inode of everything where etcd's data should
// be. It fails where there is something that it cannot look at.
func (at DataDir) script(manifest string) string {
	return fmt.Sprintf(`set -e
if test -e %[1]s; then sha256sum %[1]s; fi
for d in '%[2]s' '%[3]s'; do
if test -e "$d"; then find "$d" -exec ls -di {} ';'; fi
done`, words.Quote(manifest), at.Dir, at.WAL)
}

// listed reads what script printed, without the files that a running etcd makes and renames.
func (at DataDir) listed(printed, manifestPath string) (manifest string, files []harness.DiskFile, err error) {
	files = []harness.DiskFile{}
	for line := range strings.Lines(printed) {
		line = strings.TrimSuffix(line, "\n")
		first, name, _ := strings.Cut(line, " ")
		if strings.TrimSpace(name) == manifestPath {
			manifest = first
			continue
		}
		inode, err := strconv.ParseUint(first, 10, 64)
		if err != nil {
			return "", nil, fmt.Errorf("this is not a file and its inode: %q", line)
		}
		if ext := path.Ext(name); at.isDirectory(name) || name == at.DB || ext == harness.LogExt || ext == harness.SnapshotExt {
			files = append(files, harness.DiskFile{Path: name, Inode: inode})
		}
	}
	slices.SortFunc(files, func(a, b harness.DiskFile) int { return strings.Compare(a.Path, b.Path) })
	return manifest, slices.Compact(files), nil // the log's were listed twice
}

// isDirectory reports whether this is one of the directories that etcd has its data in.
func (at DataDir) isDirectory(name string) bool {
	return slices.Contains([]string{at.Dir, path.Join(at.Dir, "member"), path.Dir(at.DB), at.WAL}, name)
}
