package revisiongap

import (
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// maxStep is the largest distance between two acknowledged revisions that counts as growth by writes. A longer step is a
// revision bump, or the answer of another cluster.
const maxStep = 1000

// Watch tracks the revisions of acknowledged writes. The zero value is ready for concurrent use.
type Watch struct {
	mu      sync.Mutex
	gap     *harness.RevisionGap // nil: it is not written yet
	opened  time.Duration
	latest  int64
	highest int64
}

// See updates the watch with a completed client operation.
func (w *Watch) See(o harness.Operation) {
	if o.Outcome != harness.Acked || !o.Effective {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.highest = max(w.highest, o.Revision)
	if w.gap == nil || o.Call < w.opened {
		return
	}

	crossed := w.latest < w.gap.To && w.gap.To <= o.Revision
	if crossed && o.Revision-w.latest <= maxStep {
		w.gap.Closed = o.Return
	}
	w.latest = o.Revision
}

// Open notes that the revisions of a gap were all acknowledged at this time.
func (w *Watch) Open(gap harness.RevisionGap, at time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.gap = &gap
	w.opened = at
	w.latest = gap.To
	w.highest = max(w.highest, gap.To)
}

// Gap returns a copy of the gap, or nil if none was written.
func (w *Watch) Gap() *harness.RevisionGap {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.gap == nil {
		return nil
	}
	return new(*w.gap)
}

// Highest returns the highest revision so far.
func (w *Watch) Highest() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.highest
}

// Lag returns how far the revision is below the highest one. It is 0 unless the revision went backwards and the gap is open.
func (w *Watch) Lag() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.gap == nil || w.latest >= w.gap.To {
		return 0
	}
	return w.highest - w.latest
}
