package workload

import (
	"context"
	"fmt"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

// watcher is the long-lived watcher, which behaves like an informer that is never restarted. After a disconnection, it resumes
// from the last revision that it saw. It stops only if etcd reports that this revision was compacted.
type watcher struct {
	t     *Traffic
	watch *watch

	mu  sync.Mutex
	rec harness.WatcherRecord
}

func newWatcher(t *Traffic) *watcher {
	w := &watcher{t: t}
	w.watch = &watch{t: t, key: t.cfg.Prefix, end: clientv3.GetPrefixRangeEnd(t.cfg.Prefix), of: w}
	return w
}

func (w *watcher) record() harness.WatcherRecord {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rec
}

func (w *watcher) run(ctx context.Context) { w.watch.hold(ctx) }

// from returns the revision after the last one received. For the first watch, it returns the revision after the cluster's
// current one.
func (w *watcher) from(ctx context.Context, c *clientv3.Client) (revision int64, ok bool) {
	if rec := w.record(); rec.Opened {
		return max(rec.From, rec.Last+1), true
	}
	ctx, cancel := context.WithTimeout(ctx, opTimeout)
	defer cancel()
	resp, err := c.Get(ctx, w.t.cfg.Prefix, clientv3.WithCountOnly())
	if err != nil {
		return 0, false
	}
	return resp.Header.Revision + 1, true
}

// opened records the start revision of the first watch that etcd accepts.
func (w *watcher) opened(_ context.Context, _ *clientv3.Client, from int64) (stay bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.rec.Opened {
		w.rec.Opened = true
		w.rec.From = from
	}
	return true
}

// take records one response. If etcd says that changes are missing, the watcher is done.
func (w *watcher) take(resp *pb.WatchResponse, from int64) (left, over bool) {
	at := w.t.cfg.Clock()
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case resp.CompactRevision != 0:
		// clientv3 reports it by this text, and so do the clients built on it.
		w.rec.Told = fmt.Sprintf("etcdserver: mvcc: required revision has been compacted (watched from %d, compacted at %d)", from, resp.CompactRevision)
		w.rec.ToldAt = at
		return true, true
	case len(resp.Events) == 0:
		// Ignore progress below the last revision received. The watcher is then ahead of the cluster, as after a restore, so
		// the notification says nothing about the events that it received earlier.
		if revision := resp.GetHeader().GetRevision(); revision >= w.rec.Last {
			w.rec.Progress = max(w.rec.Progress, revision)
		}
		return false, false
	}
	for _, ev := range resp.Events {
		seen := observe.ChangeOf(ev)
		seen.At = at
		if err := w.t.cfg.Ledger.Saw(seen); err != nil {
			w.t.fail(fmt.Errorf("record the watcher's events: %w", err))
		}
		w.rec.Events++
		w.rec.Last = max(w.rec.Last, seen.Revision)
	}
	return false, false
}

const (
	catchUp                = 5 * time.Second // the longest that Stop waits for the watcher
	drainReconnectInterval = time.Second     // the interval at which the watcher reconnects during that wait
)

// drain waits until the watcher has seen everything up to a revision, or is done, for catchUp at most.
func (w *watcher) drain(ctx context.Context, until int64) {
	ctx, cancel := context.WithTimeout(ctx, catchUp)
	defer cancel()
	w.watch.awaitProgress(ctx, drainReconnectInterval, func() bool {
		rec := w.record()
		return rec.Told != "" || max(rec.Last, rec.Progress) >= until
	})
}
