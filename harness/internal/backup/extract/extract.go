package extract

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Options say what to extract.
type Options struct {
	Backup        string // a location, as for snapshot.Locate
	Against       string // the location of the second snapshot; "": every selected key counts as missing
	Query         snapshot.Query
	SkipHashCheck bool

	Prefixes   []string // with Namespace, they narrow the search, and may be empty
	Namespace  string
	Encryption *encryption.Config // may be nil

	IncludeLeased, IncludeOwned, SkipUnreadable bool
	ShowValues                                  bool

	Out    string // a new directory; "": nothing is written
	Limits Limits
}

// ErrNotInBackup is wrapped by the error for a backup that has nothing of the selection.
var ErrNotInBackup = errors.New("the backup has no")

func notInBackup(what string) error {
	return hint.Add(fmt.Errorf("%w %s", ErrNotInBackup, what), "check the spelling, and pass a backup from before the deletion")
}

// extraction is one run.
type extraction struct {
	Options
	Result
	old, now []*dataset.Key // of the backup and of the second snapshot
}

// Run compares the snapshots, and writes the output directory if there is something to create.
func Run(ctx context.Context, o Options) (_ Result, err error) {
	x := &extraction{Options: o, Result: Result{Entries: []Entry{}, Unit: "key"}}
	out, err := newDirectory(o.Out)
	if err != nil {
		return Result{}, err
	}
	defer func() { err = errors.Join(err, out.discard()) }()

	backup, err := x.open(ctx, o.Backup)
	if err != nil {
		return Result{}, err
	}
	defer backup.file.Close()
	x.From = backup.Snapshot
	x.old = backup.keys

	var against opened
	if o.Against != "" {
		if against, err = x.open(ctx, o.Against); err != nil {
			return Result{}, fmt.Errorf("--against: %w", err)
		}
		defer against.file.Close()
		x.To = &against.Snapshot
		x.now = against.keys
		if against.Revision < backup.Revision {
			x.warn("the snapshot of --against has a lower revision than the backup: the two may be swapped, or of different clusters")
		}
	}

	if o.Namespace != "" {
		err = x.extractNamespace(ctx, out)
	} else {
		err = x.extractKeys(ctx, out)
	}
	if err := errors.Join(backup.checkUnchanged(), against.checkUnchanged(), err); err != nil {
		return Result{}, err
	}
	if out != nil && x.Missing > 0 {
		x.Written = o.Out
		return x.Result, out.commit(ctx)
	}
	x.Commands = nil
	return x.Result, nil
}

func (x *extraction) selects(key []byte) bool {
	hasPrefix := slices.ContainsFunc(x.Prefixes, func(prefix string) bool { return len(key) >= len(prefix) && string(key[:len(prefix)]) == prefix })
	if x.Namespace == "" {
		return hasPrefix
	}
	return (hasPrefix || len(x.Prefixes) == 0) && mayBelongTo(x.Namespace, string(key))
}

func (x *extraction) warn(format string, args ...any) {
	x.Warnings = append(x.Warnings, fmt.Sprintf(format, args...))
}

// pairs yields each key of two sorted lists with its counterpart, or with nil.
func pairs(old, now []*dataset.Key) iter.Seq2[*dataset.Key, *dataset.Key] {
	return func(yield func(a, b *dataset.Key) bool) {
		for len(old)+len(now) > 0 {
			order := len(now) - len(old) // right if one list has ended
			if len(old) > 0 && len(now) > 0 {
				order = strings.Compare(old[0].Name, now[0].Name)
			}
			var a, b *dataset.Key
			if order <= 0 {
				a = old[0]
				old = old[1:]
			}
			if order >= 0 {
				b = now[0]
				now = now[1:]
			}
			if !yield(a, b) {
				return
			}
		}
	}
}
