package site

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/database"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// findOnOwnHost lists the files of one of the runtime's own hosts, wherever a recovery may have put data.
const findOnOwnHost = `for d in /*; do case "$d" in
/proc|/sys|/dev|/run|/usr|/bin|/sbin|/lib*|/boot) ;;
*) find "$d" -type f ;;
esac; done`

// findOnRealHost lists the files of a real host that may be a database or a log. It leaves out Debian's own.
const findOnRealHost = `/usr/bin/find / -ignore_readdir_race -regextype egrep \
-regex '/(\.firedrill|dev|etc/(ssh|ssl|ld\.so\.cache)|proc|run|sys|usr|var/(cache|log|lib/(apt|dpkg|systemd|ucf)))' -prune -o -type f -size +15k -print`

// DataCopies looks for databases of etcd on every host and on the workstation, all at once.
func (hs *Hosts) DataCopies(ctx context.Context) []harness.DataCopy {
	machines := hs.Present()
	if workstation, err := hs.Workstation(ctx); err == nil {
		machines = append(machines, workstation)
	}
	return slices.Concat(parallel.Map(machines, func(h harness.Host) []harness.DataCopy { return hs.search(ctx, h) })...)
}

// search returns the copies on a host. If it cannot be searched, the last entry says why.
func (hs *Hosts) search(ctx context.Context, h harness.Host) []harness.DataCopy {
	if copies, is := hs.isCutOff(h); is {
		return copies
	}
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	copies, err := hs.copiesOn(ctx, h)
	hs.NoteLost(h, err)
	if err != nil {
		copies = append(copies, harness.DataCopy{Host: h.Name(), Error: err.Error()})
	}
	return copies
}

func (hs *Hosts) copiesOn(ctx context.Context, h harness.Host) (copies []harness.DataCopy, err error) {
	files, err := hs.DataFiles(ctx, h)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		if !f.Heads.IsDatabase && !f.Heads.IsArchive {
			continue
		}
		is := harness.DataCopy{Host: h.Name(), Path: f.Path, Archive: f.Heads.IsArchive}
		if f.Heads.IsDatabase && f.Heads.LogWritten {
			is.LogHead = hex.EncodeToString(f.Heads.Log[:])
		}
		if is.Revision, err = hs.RevisionOf(ctx, h, f); err != nil {
			return copies, err
		}
		is.UnbumpedRevision = hs.unbumped(ctx, h, f, is.Revision)
		copies = append(copies, is)
	}
	return copies, nil
}

// DataFile is a file that may hold etcd's data: a database, an archive, or a part of a write-ahead log.
type DataFile struct {
	Path  string
	Heads Heads // for a database in a data directory, also of the oldest log there
	InUse bool  // the host's etcd has locked it
}

// DataFiles searches a host, wherever a recovery may have put data. It knows databases and archives by their content.
func (hs *Hosts) DataFiles(ctx context.Context, h harness.Host) ([]DataFile, error) {
	if hs.cluster.Layout != nil {
		return hs.dataFilesOf(ctx, h, findOnRealHost)
	}
	return hs.dataFilesOf(ctx, h, findOnOwnHost)
}

// MemberData returns the data directories of real hosts, without their revisions. It is much quicker than DataCopies.
func (hs *Hosts) MemberData(ctx context.Context) []harness.DataCopy {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	return slices.Concat(parallel.Map(hs.Present(), func(h harness.Host) (copies []harness.DataCopy) {
		dir := words.Quote(hs.DataDir(h.Name()).Dir + "/member")
		files, err := hs.dataFilesOf(ctx, h, fmt.Sprintf("[ ! -d %s ] || /usr/bin/find %[1]s -name db -o -name '*%s'", dir, harness.LogExt))
		if err != nil {
			return []harness.DataCopy{{Host: h.Name(), Error: err.Error()}}
		}
		for _, f := range files {
			if f.Heads.IsDatabase && f.Heads.LogWritten {
				copies = append(copies, harness.DataCopy{Host: h.Name(), Path: f.Path, LogHead: hex.EncodeToString(f.Heads.Log[:])})
			}
		}
		return copies
	})...)
}

// dataFilesOf returns the data files among those that a script lists.
func (hs *Hosts) dataFilesOf(ctx context.Context, h harness.Host, script string) (found []DataFile, err error) {
	state, err := h.Etcd(ctx)
	if err != nil {
		return nil, err
	}
	out, err := h.Run(ctx, script)
	if err != nil {
		return nil, err
	}
	if out.ExitCode != 0 || out.Dropped > 0 {
		return nil, fmt.Errorf("look for data on %s: exit status %d: %s", h.Name(), out.ExitCode, strings.TrimSpace(out.Stderr))
	}
	inUse := cmp.Or(state.DataDir, hs.DataDir(h.Name()).Dir) + "/member/snap/db"
	files := strings.FieldsFunc(out.Stdout, func(c rune) bool { return c == '\n' })
	slices.Sort(files)
	for _, file := range files {
		log := logOf(file, files)
		heads, err := ReadHeads(ctx, h, file, log)
		if err != nil {
			return nil, err
		}
		if heads.IsDatabase || heads.IsArchive || file == log {
			found = append(found, DataFile{Path: file, Heads: heads, InUse: state.PID != 0 && file == inUse})
		}
	}
	return found, nil
}

// logOf returns the file itself if it is a log, or else the oldest log of its data directory; "" if there is none.
func logOf(file string, sorted []string) string {
	if path.Ext(file) == harness.LogExt {
		return file
	}
	logs := path.Join(path.Dir(path.Dir(file)), "wal") + "/"
	for _, other := range sorted {
		if strings.HasPrefix(other, logs) && path.Ext(other) == harness.LogExt {
			return other
		}
	}
	return ""
}

// archiveMagic is how files of gzip, bzip2, xz, zstd and zip begin.
var archiveMagic = []string{"\x1f\x8b", "BZh", "\xfd7zXZ", "\x28\xb5\x2f\xfd", "PK\x03\x04"}

// tarMagicAt is where a tar file has "ustar".
const tarMagicAt = 257

// isArchive reports whether these are the first pages of an archive. A shorter file cannot hold a database.
func isArchive(pages []byte) bool {
	begins := func(magic string) bool { return bytes.HasPrefix(pages, []byte(magic)) }
	return len(pages) == DatabaseHead && (slices.ContainsFunc(archiveMagic, begins) || bytes.HasPrefix(pages[tarMagicAt:], []byte("ustar")))
}

// RevisionOf returns the revision of a database; 0 if it is damaged or in use, and for other files.
func (hs *Hosts) RevisionOf(ctx context.Context, h harness.Host, f DataFile) (int64, error) {
	if !f.Heads.IsDatabase || f.InUse {
		return 0, nil
	}
	status, err := database.ReadStatus(ctx, h, hs.Etcdutl(), f.Path)
	if status.Problem != "" && !status.Damaged {
		return 0, fmt.Errorf("read the revision of %s on %s: %s", f.Path, h.Name(), status.Problem)
	}
	return status.Revision, err
}

// unbumped returns harness.DataCopy.UnbumpedRevision. Reading it copies the whole database, so that is done only after a
// recovery with a complication, and only if a restore may have bumped it.
func (hs *Hosts) unbumped(ctx context.Context, h harness.Host, f DataFile, revision int64) int64 {
	ev := hs.recorder.Evidence()
	if _, ended := ev.At(harness.ProcedureEnded); !ended || ev.Complication == nil || revision == 0 {
		return revision
	}
	isBackup := slices.ContainsFunc(ev.Backups, func(b harness.Backup) bool { return b.Revision == revision })
	if isBackup || f.Heads.LogWritten && !f.Heads.LogRestored {
		return revision
	}
	before, err := database.UnbumpedRevision(ctx, h, f.Path, hs.recorder.Dir)
	if err != nil || before == 0 { // the check then does not know which data it has
		return revision
	}
	return before
}
