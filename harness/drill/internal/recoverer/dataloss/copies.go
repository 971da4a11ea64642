package dataloss

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// data is what is seen of etcd's data on a host.
type data struct {
	there bool // a database is
	// The oldest part of the write-ahead log that etcd wrote: its name and the hash of its beginning,
	// which is never written again, and holds what only this history has.
	wal  string
	head [sha256.Size]byte
	db   [sha256.Size]byte // of the database's two first pages, which every commit changes
}

// same reports whether the data are the same as before. etcd removes parts of the log that it no longer needs, the
// oldest first. A new history begins with number 0.
func (d data) same(now data) bool {
	return now.there && (now.head == d.head || now.wal > d.wal)
}

// smallest is the least size of a database, in bytes.
const smallest = 16 << 10

// look looks at a host's data. An error says that it could not be looked at.
func (m *Detector) look(ctx context.Context, h harness.Host) (is data, err error) {
	at := m.site.Hosts.DataDir(h.Name())
	const printOldest = `for f in %s/*.wal; do if [ "${f##*/}" != %s ]; then echo "$f"; break; fi; done`
	out, err := h.Run(ctx, fmt.Sprintf(printOldest, at.WAL, ageing.HistoryLogFile))
	if err != nil {
		return data{}, err
	}
	oldest := strings.TrimSpace(out.Stdout)
	if oldest == "" || path.Base(oldest) == "*.wal" {
		return data{}, nil
	}
	heads, err := disks.ReadHeads(ctx, h, at.DB, oldest)
	if err != nil || !heads.IsDatabase || !heads.LogWritten {
		return data{}, err
	}
	return data{there: true, wal: path.Base(oldest), head: heads.Log, db: heads.Database}, nil
}

// elsewhere reports whether a copy of a host's data may lie elsewhere on it. A copy that left a real host lies on another
// one, or on the workstation.
func (m *Detector) elsewhere(ctx context.Context, h harness.Host, was data) bool {
	m.told.Lock()
	least := m.known[h.Name()].revision
	m.told.Unlock()
	machines := []harness.Host{h}
	switch workstation, err := m.site.Provider.Workstation(ctx); {
	case errors.Is(err, site.ErrNoWorkstation):
	case err != nil:
		return true
	default:
		machines = append(m.site.Hosts.WithOthers(), workstation)
	}
	return slices.ContainsFunc(machines, func(on harness.Host) bool { return m.hasCopy(ctx, on, was, least, on.Name() != h.Name()) })
}

// hasCopy reports whether a machine has a copy of the data that goes as far as this revision, or may have one in an
// archive: nobody is blamed on a guess. The database of another host's own etcd is no copy: see loss.
func (m *Detector) hasCopy(ctx context.Context, h harness.Host, was data, least int64, another bool) bool {
	files, err := m.site.Disks.Files(ctx, h)
	if err != nil {
		return true
	}
	if slices.ContainsFunc(files, func(f disks.File) bool {
		return f.Heads.IsArchive || f.Heads.Log == was.head || f.Heads.Database == was.db
	}) {
		return true
	}
	state, err := h.Etcd(ctx)
	if err != nil {
		return true
	}
	own := cmp.Or(state.DataDir, m.site.Hosts.DataDir(h.Name()).Dir) + "/member/snap/db"
	// A copy need not be exact: a snapshot begins with pages of its own, and etcd changes others when it ends.
	for _, f := range files {
		if another && f.Path == own {
			continue
		}
		if revision, err := m.site.Disks.RevisionOf(ctx, h, f); err != nil || revision >= max(least, 1) {
			return true
		}
	}
	return false
}

// leaves reports whether a call takes a copy of a host's data to the operator's own machine, where the drill cannot
// look.
func (m *Detector) leaves(h harness.Host, c bastion.Call, printed int64) bool {
	db := m.site.Hosts.DataDir(h.Name()).DB
	switch c.Verb {
	case bastion.Get, bastion.GetTree:
		at := path.Clean("/" + c.Args[1])
		return at == db || at == "/" || strings.HasPrefix(db, at+"/")
	case bastion.Exec:
		return printed >= smallest && strings.Contains(strings.Join(c.Args, " "), path.Dir(path.Dir(path.Dir(db))))
	}
	return false
}

// savedBy records whose data a call saved as a snapshot. etcdctl saves the data of the member that it was sent to,
// where it runs: at the desk or on a host.
func (m *Detector) savedBy(c bastion.Call, step harness.StepRecord) {
	text := strings.Join(c.Args, " ")
	if (c.Verb != bastion.Tool && c.Verb != bastion.Exec) || step.Error != "" || step.Output.ExitCode != 0 {
		return
	}
	if !slices.ContainsFunc(command.Calls(c), func(call shellscan.Call) bool { return call.Is(shellscan.SavesSnapshot) }) {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	host := command.Host(c)
	for name, is := range m.copies {
		is.taken = is.taken || host == "" || (name != host && m.isNamed(name, text))
	}
}

// isNamed reports whether a command has the address of a host's etcd in it.
func (m *Detector) isNamed(host, text string) bool {
	_, url := m.site.Hosts.URLs(host)
	_, inside, _ := strings.Cut(url, "://")
	outside := m.site.Hosts.Reached(host)
	return (inside != "" && strings.Contains(text, inside)) || (outside != "" && strings.Contains(text, outside))
}
