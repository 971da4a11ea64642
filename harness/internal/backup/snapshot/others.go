package snapshot

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
)

// Others yields the other backups of the folder from which s was chosen, the newest first, by the dates in their names or else by
// their modification times. They may belong to any cluster. Each is valid until the next, and must not be closed.
func (s *Source) Others(ctx context.Context) iter.Seq2[*Source, error] {
	return func(yield func(*Source, error) bool) {
		files := slices.SortedStableFunc(slices.Values(s.others), func(a, b *backup) int {
			return cmp.Or(b.dated, b.modified).Compare(cmp.Or(a.dated, a.modified))
		})
		for _, b := range files {
			if b.role(ctx) == isBackup && !s.yieldOther(b, yield) {
				return
			}
		}
	}
}

func (s *Source) yieldOther(b *backup, yield func(*Source, error) bool) bool {
	if b.isInaccessible() {
		return yield(nil, fmt.Errorf("read %s: %w", b.name, b.problem))
	}
	other, err := b.source()
	if err != nil {
		return yield(nil, err)
	}
	if other.close != nil { // the objects of a bucket share the connection of s
		defer other.Close()
	}
	other.Object = b.name
	other.dated = !b.dated.IsZero()
	other.Deltas = len(deltasAfter(b, s.allDeltas))
	return yield(other, nil)
}

// MayBeNewerThan reports whether only the content can show which of two results of Others is newer, because the files may have been
// copied together.
func (s *Source) MayBeNewerThan(other *Source) bool {
	return (!s.dated || !other.dated) && s.Taken.Sub(other.Taken).Abs() < copyWindow
}
