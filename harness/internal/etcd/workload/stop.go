package workload

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Stop stops sending and waits until every operation has returned, or at once if ctx ends. It gives the watchers time to see
// the last changes, compares the caches with the cluster (see Caches), and closes everything. An error means that the evidence
// is incomplete: the operation log refused a record, or a client panicked. A second call returns the same as the first.
func (t *Traffic) Stop(ctx context.Context) (harness.WatcherRecord, error) {
	t.stop.Do(func() {
		timeout := time.Duration(0) // members of a cluster that does not serve have nothing to send
		if t.ServedSince(t.cfg.Clock() - catchUp) {
			timeout = catchUp
		}
		t.stopIssue()
		release := context.AfterFunc(ctx, t.cut)
		t.issuers.Wait()
		t.mu.RLock()
		tail, link := t.tail, t.link
		t.mu.RUnlock()
		var last sync.WaitGroup
		t.start(&last, func() { t.watcher.drain(ctx, tail) })
		for _, w := range t.memberWatchers() {
			t.start(&last, func() { w.drain(ctx, tail, timeout) })
		}
		for _, c := range t.caches {
			t.start(&last, func() { c.compare(ctx) })
		}
		last.Wait()
		release()
		t.cut()
		t.keepers.Wait()
		t.closeClient(link.client)
		t.closeClient(t.stock)
		t.stopped = t.watcher.record()
		if err := t.broken(); err != nil {
			t.stopErr = fmt.Errorf("traffic: %w", err)
		}
	})
	return t.stopped, t.stopErr
}
