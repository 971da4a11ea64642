package extract

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// extractKeys compares the keys, and writes transactions for the missing ones.
func (x *extraction) extractKeys(ctx context.Context, out *directory) error {
	if err := x.checkPrefixes(); err != nil {
		return err
	}

	var fates []fate
	d := deletion{began: x.DeletedAt}
	for old, history := range pairs(x.backup.keys, x.against.keys) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if f := x.trace(old, history, d.began, false); f.now != nil || f.last != nil {
			d.note(f)
			fates = append(fates, f)
		}
	}

	var missing []*dataset.Key
	var opaque []string // later values that may have a deletionTimestamp
	for _, f := range fates {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if f.now != nil {
			x.compareKey(f)
			continue
		}
		reason := x.reasonToLeaveOut(d, f)
		if reason == "" && x.isDeleting(f.last) {
			reason = Deleting
		}
		e := x.entryFor(f, reason)
		e.Name = shown(f.last.Name)
		e.Old = x.quoteIfAsked(f.last)
		if !x.addMissing(e) {
			continue
		}
		missing = append(missing, f.last)
		if e.Origin == ChangedSince {
			if _, problem := x.plain(f.last); problem != nil {
				opaque = append(opaque, e.Name)
			}
		}
	}
	if len(opaque) > 0 {
		x.warn("the last values of %s cannot be decrypted, so a deletionTimestamp in them is not noticed. "+
			"Pass --encryption-config, or omit --against to get the backup's values", words.Few(opaque, 5, len(opaque)))
	}
	x.lookForEarlierDeletion()
	if out == nil {
		return nil
	}

	x.Commands = []string{"sh " + words.Quote(filepath.Join(x.Out, applyFile)) + " etcdctl    # add its flags, or put ssh HOST before it"}
	return x.writeTransactions(ctx, out, missing)
}

// checkPrefixes fails if there is nothing to bring back under any prefix.
func (x *extraction) checkPrefixes() error {
	var absent []string
	for _, prefix := range x.Prefixes {
		if !slices.ContainsFunc(x.backup.keys, func(k *dataset.Key) bool { return strings.HasPrefix(k.Name, prefix) }) {
			absent = append(absent, shown(prefix))
		}
	}
	switch revision, keys := x.largestDeletion(x.against.Revision); {
	case len(absent) == 0:
	case len(x.backup.keys) > 0 || (x.DeletedAt > 0 && keys > 0):
		x.warn("the backup has no key under %s", words.And(absent))
	case revision > x.backup.Revision:
		return hint.Add(fmt.Errorf("%w key under %s", ErrNotInBackup, words.And(absent)),
			"to get the %s that the history of --against has, pass --deleted-at %d", words.Count(keys, "deleted key"), revision)
	default:
		return notInBackup("key under " + words.And(absent))
	}
	return nil
}

// lookForEarlierDeletion notices a backup that may have only what the clients have written and removed after the real deletion.
func (x *extraction) lookForEarlierDeletion() {
	revision, keys := x.largestDeletion(x.backup.Revision)
	if x.DeletedAt > 0 || keys <= x.Missing || (x.Missing > 0 && !x.backup.inFolder) {
		return
	}
	x.followsDeletion = !slices.ContainsFunc(x.backup.keys, func(k *dataset.Key) bool { return k.Created < revision })
	x.warn("the backup lacks %s that revision %d deleted before it. To get them, pass --deleted-at %[2]d and an earlier backup, or its directory",
		words.Count(keys, "key"), revision)
}

// compareKey records how a key that exists differs from the backup.
func (x *extraction) compareKey(f fate) {
	e := Entry{Name: shown(f.now.Name), Change: Added}
	if f.backup != nil {
		if bytes.Equal(x.value(cmp.Or(f.last, f.backup)), x.value(f.now)) {
			x.Unchanged++
			return
		}
		e.Change = Changed
		e.Old = x.quoteIfAsked(cmp.Or(f.last, f.backup))
	}
	e.New = x.quoteIfAsked(f.now)
	x.Entries = append(x.Entries, e)
}

func (x *extraction) quoteIfAsked(key *dataset.Key) string {
	if !x.ShowValues {
		return ""
	}
	return strconv.Quote(string(x.value(key)))
}
