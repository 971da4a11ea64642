package workload

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

// cacheNames are the components that the caches of a drill represent.
var cacheNames = []string{"kube-apiserver", "kube-controller-manager"}

// cached is the prefix of the cached keys, relative to the traffic's prefix. It covers the keys of the writers, the probe and
// the StockOp client in every generation (see NextGeneration), but not leased keys, which expire. A cache is therefore bounded:
// per generation, it holds liveKeys keys for each writer plus probeRing and stockRing keys, each with only a revision and a
// hash.
const cached = "g"

// cache imitates the informer of a Kubernetes component. It lists the keys, and then watches from the next revision. If the
// stream breaks, it resumes from the last revision that it saw. It lists the keys again only if etcd reports a compaction, or
// after a restart.
type cache struct {
	t     *Traffic
	name  string
	watch *watch

	mu   sync.Mutex
	held versions
	last int64 // the list's revision, or that of the last change seen since
	// asked counts the requests to reload the cache, and met is the number of the last request that was fulfilled.
	asked, met int
	why        harness.ListReason // the reason for the latest request
	// complete is the revision up to which the current stream has delivered all the events that it ever will. It is 0 until
	// etcd has accepted the watch.
	complete int64
	// heard is the revision of the last change that is known to come from the cluster's current history.
	heard int64
	stale bool // the last period in rec.Stale has not ended
	rec   harness.CacheRecord
}

// version identifies a key's content. A revision alone is not enough, because a restored cluster can reuse it.
type version struct {
	revision int64
	value    uint64 // ledger.Hash
}

type versions map[string]version

func newCache(t *Traffic, name string) *cache {
	c := &cache{t: t, name: name, asked: 1, why: harness.CacheBorn}
	key, end := t.cachedRange()
	c.watch = &watch{t: t, key: key, end: end, of: c}
	return c
}

func (c *cache) run(ctx context.Context) { c.watch.hold(ctx) }

// watches reports whether the cache is loaded and etcd has accepted its watch.
func (c *cache) watches() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.met == c.asked && c.complete > 0
}

// from returns the revision to watch from. It reloads the cache first, if a reload was requested.
func (c *cache) from(ctx context.Context, client *clientv3.Client) (revision int64, ok bool) {
	c.mu.Lock()
	due := c.met < c.asked
	asked := c.asked
	why := c.why
	last := c.last
	c.complete = 0
	c.mu.Unlock()
	if !due {
		return last + 1, true
	}
	held, revision, err := c.t.read(ctx, client, 0)
	if err != nil {
		return 0, false
	}
	at := c.t.cfg.Clock()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = held
	c.last = revision
	c.heard = held.last()
	c.met = asked
	c.rec.Lists = append(c.rec.Lists, harness.CacheList{At: at, Revision: revision, Keys: len(held), Reason: why})
	c.endStalePeriod(at)
	return revision + 1, c.met == c.asked
}

// opened records the cache as stale if its contents do not match the history of the cluster that accepted the watch. This is
// only a measurement: real informers make no such check, so it does not affect the cache's behaviour.
func (c *cache) opened(ctx context.Context, client *clientv3.Client, from int64) (stay bool) {
	at := c.t.cfg.Clock()
	c.mu.Lock()
	due := c.met < c.asked
	held := c.held
	last := c.last
	known := c.stale || c.rec.Compared != nil // no further check is needed
	c.mu.Unlock()
	if due {
		return false // a restart was requested while this stream was being opened
	}
	other := false
	if !known {
		there, _, err := c.t.read(ctx, client, last)
		switch {
		case errors.Is(err, rpctypes.ErrCompacted): // the revision can no longer be compared
		case errors.Is(err, rpctypes.ErrFutureRev):
			other = true
		case err != nil:
			return false
		default:
			other = !difference(held, there).Equal()
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if other {
		c.stale = true
		c.heard = 0
		c.rec.Stale = append(c.rec.Stale, harness.CacheSpan{Since: at})
	}
	c.complete = from - 1
	return true
}

// take applies a watch response to the cache. If etcd reports a compaction, it requests a reload.
func (c *cache) take(resp *pb.WatchResponse, _ int64) (left, over bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if resp.CompactRevision != 0 {
		c.requestReload(harness.CacheTold)
		return true, false
	}
	if len(resp.Events) == 0 {
		c.complete = max(c.complete, resp.GetHeader().GetRevision())
	}
	for _, ev := range resp.Events {
		if ev.Type == mvccpb.Event_DELETE {
			delete(c.held, string(ev.Kv.Key))
		} else {
			c.held[string(ev.Kv.Key)] = version{ev.Kv.ModRevision, ledger.Hash(ev.Kv.Value)}
		}
		c.last = max(c.last, ev.Kv.ModRevision)
		c.heard = max(c.heard, ev.Kv.ModRevision)
		c.complete = max(c.complete, ev.Kv.ModRevision)
	}
	return false, false
}

// requestReload requests a reload, and returns the request's number. c.mu must be held.
func (c *cache) requestReload(why harness.ListReason) (asked int) {
	c.asked++
	c.why = why
	return c.asked
}

// endStalePeriod ends the current stale period, if there is one. c.mu must be held.
func (c *cache) endStalePeriod(at time.Duration) {
	if c.stale {
		c.stale = false
		c.rec.Stale[len(c.rec.Stale)-1].Until = at
	}
}

// restart makes the cache reload its contents, and returns the number of that request.
func (c *cache) restart() (asked int) {
	c.mu.Lock()
	asked = c.requestReload(harness.CacheRestarted)
	c.mu.Unlock()
	c.watch.renew()
	return asked
}

// RestartCaches restarts the components that the caches represent: each drops its contents and lists again. It returns
// when all have. If ctx ends first, the error names one that has not.
func (t *Traffic) RestartCaches(ctx context.Context) error {
	if t.issue.Err() != nil {
		return nil // the traffic has stopped
	}
	asked := make([]int, len(t.caches))
	for i, c := range t.caches {
		asked[i] = c.restart()
	}
	return t.await(ctx, "every restarted component has reloaded its cache", func() (bool, string) {
		for i, c := range t.caches {
			c.mu.Lock()
			met := c.met
			c.mu.Unlock()
			if met < asked[i] && t.hard.Err() == nil {
				return false, c.name + " has not reloaded its cache"
			}
		}
		return true, ""
	})
}

// RestartCache restarts the component of this name, if a cache represents it. It does not wait for the list.
func (t *Traffic) RestartCache(name string) {
	if i := slices.Index(cacheNames, name); i >= 0 {
		t.caches[i].restart()
	}
}

// Caches returns the records of the long-lived clients. Stop compares them with the cluster.
func (t *Traffic) Caches() []harness.CacheRecord {
	list := make([]harness.CacheRecord, 0, len(t.caches))
	for _, c := range t.caches {
		list = append(list, c.record())
	}
	return list
}

func (c *cache) record() harness.CacheRecord {
	c.mu.Lock()
	defer c.mu.Unlock()
	rec := c.rec
	rec.Name = c.name
	rec.Last = c.last
	rec.Lists = append([]harness.CacheList{}, rec.Lists...)
	rec.Stale = append([]harness.CacheSpan{}, rec.Stale...)
	return rec
}

// last returns the greatest revision, 0 if there is none.
func (v versions) last() (revision int64) {
	for _, is := range v {
		revision = max(revision, is.revision)
	}
	return revision
}

func (t *Traffic) cachedRange() (key, end string) {
	return t.cfg.Prefix + cached, clientv3.GetPrefixRangeEnd(t.cfg.Prefix + cached)
}

const (
	// pageKeys is how many keys are read at once: client-go's informers ask for 500.
	pageKeys = 500
	// pageBytes bounds a page of large values, so that opTimeout is enough for it.
	pageBytes = 16 << 20
)

// read reads the cached keys linearizably at one revision; 0 means the current one.
func (t *Traffic) read(ctx context.Context, c *clientv3.Client, at int64) (held versions, revision int64, err error) {
	held = versions{}
	limit := min(pageKeys, max(1, pageBytes/t.cfg.Traffic.ValueSize))
	for key, end := t.cachedRange(); ; {
		resp, err := page(ctx, c, key, end, at, int64(limit))
		if err != nil {
			return nil, 0, err
		}
		if at == 0 {
			at = resp.Header.Revision
		}
		for _, kv := range resp.Kvs {
			held[string(kv.Key)] = version{kv.ModRevision, ledger.Hash(kv.Value)}
			key = string(kv.Key) + "\x00"
		}
		if !resp.More {
			return held, at, nil
		}
	}
}

func page(ctx context.Context, c *clientv3.Client, key, end string, at, limit int64) (*clientv3.GetResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, opTimeout)
	defer cancel()
	return c.Get(ctx, key, clientv3.WithRange(end), clientv3.WithRev(at), clientv3.WithLimit(limit))
}
