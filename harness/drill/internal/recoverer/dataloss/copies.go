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
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// data is a fingerprint of etcd's data on a host.
type data struct {
	there bool // a database exists
	// wal is the name of the oldest write-ahead log file that etcd wrote, and head is the hash of its first bytes. Those bytes
	// are never rewritten, and are unique to this cluster history.
	wal  string
	head [sha256.Size]byte
	db   [sha256.Size]byte // the hash of the database's first two pages, which every commit changes
}

// same reports whether now belongs to the same cluster history as d. A later log file also counts, because etcd purges its
// oldest log files, whereas a new history starts again at number 0.
func (d data) same(now data) bool {
	return now.there && (now.head == d.head || now.wal > d.wal)
}

// minDatabaseBytes is the least size of a database, in bytes.
const minDatabaseBytes = 16 << 10

// look reads the fingerprint of a host's data. It returns an error if the host cannot be inspected.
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

// mayHaveCopyElsewhere reports whether a copy of a host's data may exist elsewhere on that host. In system containers it also
// searches the other hosts and the workstation.
func (m *Detector) mayHaveCopyElsewhere(ctx context.Context, h harness.Host, was data) bool {
	m.stateMu.Lock()
	least := m.known[h.Name()].revision
	m.stateMu.Unlock()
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

// hasCopy reports whether a machine has a copy of the data at revision least or later. In case of doubt, such as an archive, it
// returns true, so that nobody is blamed on a guess. isOtherHost means that the data did not come from h. The live database of
// h is then left out of the comparison of revisions, because Detector.loss already compares the members.
func (m *Detector) hasCopy(ctx context.Context, h harness.Host, was data, least int64, isOtherHost bool) bool {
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
	// A copy need not be identical: a snapshot has different first pages, and etcd changes other pages when it exits.
	for _, f := range files {
		if isOtherHost && f.Path == own {
			continue
		}
		if revision, err := m.site.Disks.RevisionOf(ctx, h, f); err != nil || revision >= max(least, 1) {
			return true
		}
	}
	return false
}

// copiesToOperator reports whether a call copies a host's data to the operator's own machine, which the drill cannot inspect.
func (m *Detector) copiesToOperator(h harness.Host, c bastion.Call, printed int64) bool {
	db := m.site.Hosts.DataDir(h.Name()).DB
	switch c.Verb {
	case bastion.Get, bastion.GetTree:
		at := path.Clean("/" + c.Args[1])
		return at == db || at == "/" || strings.HasPrefix(db, at+"/")
	case bastion.Exec:
		return printed >= minDatabaseBytes && strings.Contains(strings.Join(c.Args, " "), path.Dir(path.Dir(path.Dir(db))))
	}
	return false
}

// savedBy records which hosts' data a call saved as a snapshot. etcdctl fetches the data from its endpoint and stores it where
// etcdctl runs: on the operator's machine or on a host.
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
	savedByOperator := host == "" // the snapshot could be of any member
	for name, tracked := range m.copies {
		if tracked.taken {
			continue
		}
		savedOnOtherHost := !savedByOperator && name != host && m.isNamed(name, text)
		tracked.taken = savedByOperator || savedOnOtherHost
	}
}

// isNamed reports whether a command has the address of a host's etcd in it.
func (m *Detector) isNamed(host, text string) bool {
	_, url := m.site.Hosts.URLs(host)
	_, inside, _ := strings.Cut(url, "://")
	outside := m.site.Hosts.Reached(host)
	return (inside != "" && strings.Contains(text, inside)) || (outside != "" && strings.Contains(text, outside))
}
