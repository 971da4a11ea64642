package snapshot

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/unwrap"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// deltasAfter returns the deltas that a restore applies to a full snapshot, sorted by revision. Each delta must begin right
// after the last revision of the previous file. If it begins later, the gap is recorded as its problem.
func deltasAfter(full *backup, deltas []*backup) (following []*backup) {
	slices.SortFunc(deltas, func(a, b *backup) int { return cmp.Compare(a.first, b.first) })
	revision := full.last
	for _, b := range deltas {
		if b.last <= full.last || path.Dir(b.name) != path.Dir(full.name) {
			continue
		}
		if revision > 0 && b.first > revision+1 {
			b.problem = dataset.Damage(fmt.Sprintf("the revisions %d to %d before it are missing", revision+1, b.first-1))
		}
		following = append(following, b)
		revision = max(revision, b.last)
	}
	return following
}

// VerifyDeltas reads Gardener's deltas that follow the snapshot, a few at a time, and returns what is wrong with them.
func (s *Source) VerifyDeltas(ctx context.Context) (problems []string, err error) {
	for some := range slices.Chunk(s.deltas, 8) {
		crew.Each(some, func(_ int, b *backup) {
			b.stream(ctx, func(r io.Reader) error {
				peeked := bufio.NewReader(r)
				if head, _ := peeked.Peek(sha256.Size); len(head) < sha256.Size && json.Valid(head) {
					return nil // a complete JSON list that is too short to hold a change
				}
				return unwrap.VerifyDelta(ctx, peeked, unwrap.Options(b.unpacking))
			})
		})

		for _, b := range filter(some, func(b *backup) bool { return b.problem != nil }) {
			if b.isInaccessible() {
				return nil, fmt.Errorf("read the delta %s: %w", b.name, b.problem)
			}
			problem, _ := hint.Cut(b.problem.Error())
			problems = append(problems, b.name+": "+problem)
		}
	}
	return problems, nil
}
