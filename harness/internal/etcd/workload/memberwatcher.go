package workload

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/connectivity"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

const (
	// lookBack is how many revisions before the current one a member's watcher begins, so that a member which joins at the last
	// moment has something to send too.
	lookBack = 100
	// Events are summarized in spans of revisions. The newest shortSpans spans cover shortSpan revisions each, so that complete
	// spans remain for comparison even if the last step of a recovery compacts the history. Older spans are merged into spans
	// of longSpan revisions, to keep the evidence small.
	shortSpan, shortSpans, longSpan = 50, 20, 1000
	// memberRetry is the pause before reconnecting to a member that refused the watch. It affects no measurement.
	memberRetry = 200 * time.Millisecond
)

// memberWatcher watches the traffic's keys through one etcd process. Other clients move to another member when theirs is
// in trouble, so only this one sees what a member sends while it catches up.
type memberWatcher struct {
	t    *Traffic
	host string
	end  context.CancelFunc

	mu   sync.Mutex
	rec  harness.MemberWatch
	next int64 // the first revision that has not been received; 0 if the watcher has not begun
}

// WatchMember begins to watch through the etcd process that runs on a host now. It does not block.
func (t *Traffic) WatchMember(host, endpoint string) {
	t.UnwatchMember(host)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.issue.Err() != nil {
		return
	}
	ctx, end := context.WithCancel(t.hard)
	w := &memberWatcher{t: t, host: host, end: end, rec: harness.MemberWatch{Host: host, Current: true}}
	t.members = append(t.members, w)
	t.start(&t.keepers, func() { w.run(ctx, endpoint) })
}

// UnwatchMember ends the watcher of a host whose etcd process has ended. The next process may have another history.
func (t *Traffic) UnwatchMember(host string) {
	for _, w := range t.memberWatchers() {
		if w.host == host {
			w.end()
			w.mu.Lock()
			w.rec.Current = false
			w.mu.Unlock()
		}
	}
}

// MemberWatches returns the records of the watchers that received anything. They are complete after Stop.
func (t *Traffic) MemberWatches() (all []harness.MemberWatch) {
	for _, w := range t.memberWatchers() {
		w.mu.Lock()
		if rec := w.rec; len(rec.Spans) > 0 || rec.Disorder != "" {
			rec.Spans = slices.Clone(rec.Spans)
			all = append(all, rec)
		}
		w.mu.Unlock()
	}
	return all
}

func (t *Traffic) memberWatchers() []*memberWatcher {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.members
}

func (w *memberWatcher) run(ctx context.Context, endpoint string) {
	pause := time.NewTicker(memberRetry)
	defer pause.Stop()
	for next(ctx, pause) {
		c, err := client.NewStock([]string{endpoint}, w.t.cfg.TLS)
		if err != nil {
			w.t.fail(err)
			return
		}
		w.attempt(ctx, c)
		w.t.closeClient(c)
	}
}

// attempt watches until the connection ends. It leaves as soon as etcd begins to shut down, because etcd waits several
// seconds for open streams, which would be added to the outage.
func (w *memberWatcher) attempt(ctx context.Context, c *clientv3.Client) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	connection := c.ActiveConnection()
	from, ok := w.from(ctx, pb.NewKVClient(connection))
	if !ok {
		return
	}
	stream, err := pb.NewWatchClient(connection).Watch(ctx)
	if err != nil || stream.Send(w.t.watcher.watch.request(from)) != nil {
		return
	}
	w.t.start(&w.t.keepers, func() {
		connection.WaitForStateChange(ctx, connectivity.Ready)
		cancel()
	})
	for {
		resp, err := stream.Recv()
		if err != nil {
			return
		}
		w.take(resp)
		if resp.Canceled {
			return
		}
	}
}

// from returns the revision to watch from. That is never before the long-lived watcher's first revision, because the evidence
// has no earlier events.
func (w *memberWatcher) from(ctx context.Context, kv pb.KVClient) (revision int64, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, opTimeout)
	defer cancel()
	resp, err := kv.Range(ctx, &pb.RangeRequest{Key: []byte(w.t.cfg.Prefix), CountOnly: true, Serializable: true})
	held := w.t.watcher.record()
	if err != nil || !held.Opened {
		return 0, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.next == 0 {
		w.next = max(held.From, resp.Header.Revision-lookBack)
	}
	return w.next, true
}

// take records one response. etcd sends all changes of a revision in one response (etcd's API guarantees, "Watch APIs").
func (w *memberWatcher) take(resp *pb.WatchResponse) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.next = max(w.next, resp.CompactRevision+1)
	least := w.next
	for _, event := range resp.Events {
		change := observe.ChangeOf(event)
		if change.Revision < least {
			if w.rec.Disorder == "" {
				w.rec.Disorder = fmt.Sprintf("revision %d of %s after revision %d", change.Revision, change.Key, w.next-1)
			}
			continue
		}
		switch last := w.rec.Last(); {
		case last == 0 || last != w.next-1:
			w.rec.Spans = append(joinOlder(w.rec.Spans), harness.WatchSpan{From: w.next})
		case last/shortSpan != change.Revision/shortSpan:
			// The border does not depend on what was sent, so that the spans of all members can be compared.
			border := (last/shortSpan + 1) * shortSpan
			w.rec.Spans[len(w.rec.Spans)-1].To = border - 1
			w.rec.Spans = append(joinOlder(w.rec.Spans), harness.WatchSpan{From: border})
		}
		span := &w.rec.Spans[len(w.rec.Spans)-1]
		span.Add(change)
		span.To = change.Revision
		least = change.Revision
		w.next = change.Revision + 1
	}
}

// joinOlder joins the span that is no longer among the newest to the one before it.
func joinOlder(spans []harness.WatchSpan) []harness.WatchSpan {
	at := len(spans) - shortSpans
	if at < 1 {
		return spans
	}
	a := spans[at-1]
	b := spans[at]
	if a.To+1 != b.From || a.To/longSpan != b.To/longSpan {
		return spans
	}
	return slices.Replace(spans, at-1, at+1, harness.WatchSpan{From: a.From, To: b.To, Events: a.Events + b.Events, Digest: a.Digest + b.Digest})
}

// drain waits until the watcher has received a revision, or its process has ended.
func (w *memberWatcher) drain(ctx context.Context, until int64, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// If the revision does not come, the record shows it.
	_ = w.t.await(ctx, "the member has sent the last change", func() (bool, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.rec.Current {
			w.rec.Awaited = until
		}
		return !w.rec.Current || w.rec.Last() >= max(1, until), ""
	})
}
