package extract

import (
	"bytes"
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// extractKeys compares the keys, and writes transactions for the missing ones.
func (x *extraction) extractKeys(ctx context.Context, out *directory) error {
	var absent []string
	for _, prefix := range x.Prefixes {
		if !slices.ContainsFunc(x.old, func(k *dataset.Key) bool { return strings.HasPrefix(k.Name, prefix) }) {
			absent = append(absent, shown(prefix))
		}
	}
	if len(x.old) == 0 {
		return notInBackup("key under " + words.And(absent))
	}
	if len(absent) > 0 {
		x.warn("the backup has no key under %s", words.And(absent))
	}

	var missing []*dataset.Key
	for old, now := range pairs(x.old, x.now) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		write, err := x.compareKey(old, now)
		if err != nil {
			return err
		}
		if write {
			missing = append(missing, old)
		}
	}
	if out == nil {
		return nil
	}

	x.Commands = []string{"sh " + words.Quote(filepath.Join(x.Out, applyFile)) + " etcdctl    # add its flags, or put ssh HOST before it"}
	return x.writeTransactions(ctx, out, missing)
}

// compareKey records how a key differs, and reports whether it is to be written. One of the two may be nil.
func (x *extraction) compareKey(old, now *dataset.Key) (write bool, err error) {
	var e Entry
	var was, is []byte
	needsValues := x.ShowValues || (old != nil && now != nil)
	if old != nil && needsValues {
		if was, err = old.Value(); err != nil {
			return false, err
		}
		e.Old = x.quoteIfAsked(was)
	}
	if now != nil && needsValues {
		if is, err = now.Value(); err != nil {
			return false, err
		}
		e.New = x.quoteIfAsked(is)
	}

	switch {
	case now == nil:
		e.Name = shown(old.Name)
		if old.Leased && !x.IncludeLeased {
			e.LeftOut = Leased
		}
		return x.addMissing(e), nil
	case old == nil:
		e.Change = Added
	case bytes.Equal(was, is):
		x.Unchanged++
		return false, nil
	default:
		e.Change = Changed
	}
	e.Name = shown(now.Name)
	x.Entries = append(x.Entries, e)
	return false, nil
}

func (x *extraction) quoteIfAsked(value []byte) string {
	if !x.ShowValues {
		return ""
	}
	return strconv.Quote(string(value))
}
