package disks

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
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Machines returns every machine on which a recovery may work: the hosts, and the workstation if there is one.
func (s *Searcher) Machines(ctx context.Context) []harness.Host {
	machines := s.hosts.WithOthers()
	if workstation, err := s.provider.Workstation(ctx); err == nil {
		machines = append(machines, workstation)
	}
	return machines
}

// Copies looks for databases of etcd on all machines at once.
func (s *Searcher) Copies(ctx context.Context) []harness.DataCopy {
	return slices.Concat(crew.Map(s.Machines(ctx), func(h harness.Host) []harness.DataCopy { return s.search(ctx, h) })...)
}

// Remember searches a host that is about to become unreachable. Copies returns the cached result until Forget is called.
func (s *Searcher) Remember(ctx context.Context, h harness.Host) {
	s.remembered.Store(h, s.search(ctx, h))
}

// Forget lets Copies search a host again.
func (s *Searcher) Forget(h harness.Host) { s.remembered.Delete(h) }

// usualCopies is how many databases a search may have to read on one host: backups, the old data and the new.
const usualCopies = 4

// search returns the copies on a host. If it cannot be searched, the last entry says why.
func (s *Searcher) search(ctx context.Context, h harness.Host) []harness.DataCopy {
	if copies, is := s.remembered.Load(h); is {
		return copies.([]harness.DataCopy)
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout+usualCopies*s.recorder.Slack(Timeout))
	defer cancel()
	copies, err := s.copiesOn(ctx, h)
	s.hosts.NoteLost(h, err)
	if err != nil {
		copies = append(copies, harness.DataCopy{Host: h.Name(), Error: err.Error()})
	}
	return copies
}

func (s *Searcher) copiesOn(ctx context.Context, h harness.Host) (copies []harness.DataCopy, err error) {
	files, err := s.Files(ctx, h)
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
		if is.Revision, err = s.RevisionOf(ctx, h, f); err != nil {
			return copies, err
		}
		is.UnbumpedRevision = s.unbumped(ctx, h, f, is.Revision)
		copies = append(copies, is)
	}
	return copies, nil
}

// File is a file that may hold etcd's data: a database, an archive, or a part of a write-ahead log.
type File struct {
	Path  string
	Heads Heads // for a database in a data directory, this includes the log file that logOf returns
	InUse bool  // the host's etcd has locked it
}

// Files searches a host for etcd's data, wherever a recovery may have put it. It recognises databases and archives by their
// content.
func (s *Searcher) Files(ctx context.Context, h harness.Host) ([]File, error) {
	return s.filesOf(ctx, h, s.provider.FindScript())
}

// MemberData returns the databases in the data directories of system containers, without their revisions. It is much quicker
// than Copies.
func (s *Searcher) MemberData(ctx context.Context) []harness.DataCopy {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	return slices.Concat(crew.Map(s.hosts.Present(), func(h harness.Host) (copies []harness.DataCopy) {
		state, _ := h.Etcd(ctx) // filesOf reports an unreachable host
		dir := words.Quote(cmp.Or(state.DataDir, s.hosts.DataDir(h.Name()).Dir) + "/member")
		files, err := s.filesOf(ctx, h, fmt.Sprintf("[ ! -d %s ] || /usr/bin/find %[1]s -name db -o -name '*%s'", dir, harness.LogExt))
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

// filesOf returns the data files among those that a script lists.
func (s *Searcher) filesOf(ctx context.Context, h harness.Host, script string) (found []File, err error) {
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
	inUse := cmp.Or(state.DataDir, s.hosts.DataDir(h.Name()).Dir) + "/member/snap/db"
	files := strings.FieldsFunc(out.Stdout, func(c rune) bool { return c == '\n' })
	slices.Sort(files)
	for _, file := range files {
		log := logOf(file, files)
		heads, err := ReadHeads(ctx, h, file, log)
		if err != nil {
			return nil, err
		}
		if heads.IsDatabase || heads.IsArchive || file == log {
			found = append(found, File{Path: file, Heads: heads, InUse: state.PID != 0 && file == inUse})
		}
	}
	return found, nil
}

// logOf returns the write-ahead log file whose first bytes serve as the fingerprint of file's data. If file is a log file, that
// is file itself. Otherwise it is the oldest log file that etcd wrote in the same data directory, or "" if there is none.
func logOf(file string, sorted []string) string {
	if path.Ext(file) == harness.LogExt {
		return file
	}
	logs := path.Join(path.Dir(path.Dir(file)), "wal") + "/"
	for _, other := range sorted {
		if strings.HasPrefix(other, logs) && path.Ext(other) == harness.LogExt && path.Base(other) != ageing.HistoryLogFile {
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
func (s *Searcher) RevisionOf(ctx context.Context, h harness.Host, f File) (int64, error) {
	if !f.Heads.IsDatabase || f.InUse {
		return 0, nil
	}
	status, err := database.ReadStatus(ctx, h, s.hosts.Etcdutl(), f.Path)
	if status.Problem != "" && !status.Damaged {
		return 0, fmt.Errorf("read the revision of %s on %s: %s", f.Path, h.Name(), status.Problem)
	}
	return status.Revision, err
}

// unbumped returns the revision that a database had before --bump-revision. This requires downloading the whole database, so it
// is done only after a recovery with a complication, and only for a database that may have been restored. Otherwise unbumped
// returns revision.
func (s *Searcher) unbumped(ctx context.Context, h harness.Host, f File, revision int64) int64 {
	ev := s.recorder.Evidence()
	if _, ended := ev.At(harness.ProcedureEnded); !ended || ev.Complication == nil || revision == 0 {
		return revision
	}
	if f.Heads.LogWritten && !f.Heads.LogRestored {
		return revision
	}
	before, err := database.UnbumpedRevision(ctx, h, f.Path, s.recorder.DataDir)
	if err != nil || before == 0 { // the checks then see only the bumped revision, which does not identify the data
		return revision
	}
	return before
}
