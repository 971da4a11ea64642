package kubeobserve

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// comparison periodically compares informer caches with etcd, to detect stale caches.
type comparison struct {
	etcd func(context.Context) (versions, error) // read linearizably
	of   []*compared
	now  func() time.Duration

	mu   sync.Mutex
	back time.Duration // when etcd last responded again after a failed read; 0 if that has not happened
	away bool          // the last read failed
	seen versions      // the result of the last read from etcd
	// moved is the last time at which an object changed, an informer differed from etcd, or a read failed.
	moved time.Duration
}

// compared is a cache that is compared with etcd: a set of informers, or the API server's cache.
type compared struct {
	name  string
	holds func(context.Context) (versions, error)
	rec   harness.InformerRecord
}

// run compares until ctx ends.
func (c *comparison) run(ctx context.Context, pause time.Duration) {
	for ctx.Err() == nil {
		c.once(ctx)
		_ = wait.For(ctx, pause)
	}
}

func (c *comparison) once(ctx context.Context) {
	before, err := c.read(ctx)
	if err != nil {
		return
	}
	at := c.now()
	held := make([]versions, len(c.of)) // an entry is nil if that cache cannot be read
	for i, one := range c.of {
		held[i], _ = one.holds(ctx)
	}
	after, err := c.read(ctx)
	if err != nil || ctx.Err() != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !maps.Equal(after, c.seen) {
		c.seen = after
		c.moved = at
	}
	for i, one := range c.of {
		r := &one.rec
		if held[i] == nil {
			*r = harness.InformerRecord{} // earlier results do not apply to the cache once it is back
			c.moved = at
			continue
		}
		differing := differ(held[i], before, after)
		if len(differing) > 0 {
			r.EqualSince = 0
			c.moved = at
		} else if !r.Equal {
			r.EqualSince = at
		}
		r.Equal = len(differing) == 0
		r.Compared = at
		r.Differ = len(differing)
		r.Differing = differing[:min(len(differing), maxDiffering)]
	}
}

// maxDiffering is how many objects a record names.
const maxDiffering = 10

// read reads etcd, and notes whether it answers.
func (c *comparison) read(ctx context.Context) (versions, error) {
	is, err := c.etcd(ctx)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && c.away {
		c.back = c.now()
	}
	c.away = err != nil
	if c.away {
		c.moved = c.now()
	}
	return is, err
}

// stableFor returns how long objects have been unchanged and all caches have matched etcd.
func (c *comparison) stableFor() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now() - c.moved
}

// differ lists the objects whose cached version, in held, differs from etcd's. It skips objects that changed between the etcd
// reads before and after, because their update may still be in flight.
func differ(held, before, after versions) []string {
	differing := []string{}
	names := maps.Clone(before)
	maps.Copy(names, held)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if before[name] == after[name] && held[name] != before[name] {
			differing = append(differing, name)
		}
	}
	return differing
}

// records returns the results so far, and the time at which etcd became available again.
func (c *comparison) records() (informers []harness.InformerRecord, back time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, one := range c.of {
		rec := one.rec
		rec.Name = one.name
		informers = append(informers, rec)
	}
	if c.away {
		return informers, 0
	}
	return informers, c.back
}

// stored reads the revisions of the drill's objects directly from etcd.
func stored(ctx context.Context, client *clientv3.Client, prefix string) (versions, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	resp, err := client.Get(ctx, prefix+"/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, err
	}
	is := versions{}
	for _, kv := range resp.Kvs {
		// …/deployments/default/web, …/firedrill.example.com/widgets/default/widget
		path := strings.Split(string(kv.Key), "/")
		if len(path) < 4 || path[len(path)-2] != namespace {
			continue
		}
		plural := path[len(path)-3]
		if i := slices.IndexFunc(kinds, func(k kind) bool { return k.resource.Resource == plural }); i >= 0 {
			is[kinds[i].name+"/"+path[len(path)-1]] = kv.ModRevision
		}
	}
	return is, nil
}
