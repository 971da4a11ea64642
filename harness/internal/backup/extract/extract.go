package extract

import (
	"cmp"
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
	RestoredSince bool  // the second snapshot need not continue the backup's members and history
	DeletedAt     int64 // the revision at which the deletion began; 0 if it is not known

	Prefixes   []string // with Namespace, they narrow the search, and may be empty
	Namespace  string
	Encryption *encryption.Config // may be nil; the configurations in archives are tried after it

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

// extraction is the comparison of one backup with the second snapshot.
type extraction struct {
	Options
	Result
	*reader
	backup  *opened
	against *opened // empty without Options.Against

	followsDeletion bool // the backup seems to be from after the deletion
}

// Run compares the snapshots, and writes the output directory if there is something to do.
func Run(ctx context.Context, o Options) (_ Result, err error) {
	out, err := newDirectory(o.Out)
	if err != nil {
		return Result{}, err
	}
	defer func() { err = errors.Join(err, out.discard()) }()

	against := new(opened)
	if o.Against != "" {
		if against, err = o.openAgainst(ctx); err != nil {
			return Result{}, fmt.Errorf("--against: %w", err)
		}
		defer against.file.Close()
	}
	backup, err := o.openBackup(ctx, against)
	if err != nil {
		return Result{}, err
	}
	defer backup.file.Close()

	x, err := o.extract(ctx, backup, against, out)
	if err := errors.Join(backup.checkUnchanged(), against.checkUnchanged(), err); err != nil {
		return Result{}, err
	}
	if out != nil && x.hasWork() {
		x.Written = o.Out
		return x.Result, out.commit(ctx)
	}
	x.dropCommands()
	return x.Result, nil
}

// extract compares two open snapshots. out may be nil.
func (o Options) extract(ctx context.Context, backup, against *opened, out *directory) (x *extraction, err error) {
	x = &extraction{
		Options: o, backup: backup, against: against, reader: newReader(o.Encryption, backup, against),
		Result: Result{From: backup.Snapshot, Entries: []Entry{}, Unit: "key", Warnings: slices.Concat(backup.warnings, against.warnings)},
	}
	if o.Against != "" {
		x.To = &against.Snapshot
		if err := x.checkSnapshots(); err != nil {
			return nil, cmp.Or(x.failed, err)
		}
	}
	if o.Namespace != "" {
		err = x.extractNamespace(ctx, out)
	} else {
		err = x.extractKeys(ctx, out)
	}
	x.warnOfCompaction()
	return x, cmp.Or(x.failed, err)
}

func (o Options) selects(key []byte) bool {
	hasPrefix := slices.ContainsFunc(o.Prefixes, func(prefix string) bool { return len(key) >= len(prefix) && string(key[:len(prefix)]) == prefix })
	if o.Namespace == "" {
		return hasPrefix
	}
	return (hasPrefix || len(o.Prefixes) == 0) && (mayBelongTo(o.Namespace, string(key)) || isShared(string(key)))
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
