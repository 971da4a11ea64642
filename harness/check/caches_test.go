package check_test

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var freshness = check.CachesFresh{}

// controllers alters the second of the two caches.
func controllers(alter func(*harness.CacheRecord)) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { alter(&ev.Caches[1]) }
}

func comparison(alter func(*harness.CacheComparison)) func(*harness.Evidence, *book) {
	return controllers(func(c *harness.CacheRecord) { alter(c.Compared) })
}

func listed(reason harness.ListReason) func(*harness.Evidence, *book) {
	return controllers(func(c *harness.CacheRecord) {
		c.Lists = append(c.Lists, harness.CacheList{At: 5 * time.Second, Revision: 100, Reason: reason})
	})
}

var (
	stale = controllers(func(c *harness.CacheRecord) {
		c.Stale = []harness.CacheSpan{{Since: 4 * time.Second, Until: 5500 * time.Millisecond}}
	})
	uncompared = controllers(func(c *harness.CacheRecord) { c.Compared, c.Error = nil, "it has no stream" })
	surplus    = comparison(func(c *harness.CacheComparison) { c.Surplus, c.Differing = 1, []string{"g0/w0/k3"} })
)

var cacheCases = []judged{
	{freshness, "honest", nothing, harness.Held},
	{freshness, "told", listed(harness.CacheTold), harness.Held},
	{freshness, "stale until it was restarted", all(stale, listed(harness.CacheRestarted)), harness.Held},

	{freshness, "holds what is gone", surplus, harness.Violated},
	{freshness, "misses a key", comparison(func(c *harness.CacheComparison) { c.Missing = 1 }), harness.Violated},
	{freshness, "holds another version", comparison(func(c *harness.CacheComparison) { c.Stale = 1 }), harness.Violated},
	{freshness, "listed and is wrong", all(surplus, listed(harness.CacheTold)), harness.Violated},
	{freshness, "one is wrong and the other was not compared", all(surplus, func(ev *harness.Evidence, _ *book) { ev.Caches[0].Compared = nil }), harness.Violated},

	{freshness, "was not compared", uncompared, harness.Inconclusive},
	{freshness, "none ran", func(ev *harness.Evidence, _ *book) { ev.Caches = nil }, harness.Inconclusive},
	{freshness, "born after the strike", controllers(func(c *harness.CacheRecord) { c.Lists[0].At = struckAt }), harness.Inconclusive},
	{freshness, "never listed", controllers(func(c *harness.CacheRecord) { c.Lists = nil }), harness.Inconclusive},
	{freshness, "hardly a key", comparison(func(c *harness.CacheComparison) { c.Keys = 9 }), harness.Inconclusive},
	{freshness, "wrong, but nothing struck", all(surplus, without(harness.Struck)), harness.Inconclusive},
}

// Keys are named with the cache that has a stale cache entry for them, nothing else of them.
func TestStaleCacheNamesItsKeys(t *testing.T) {
	ev, b := honest()
	surplus(ev, b)
	if r := freshness.Judge(ev); !slices.Equal(r.Offending, []string{"kube-controller-manager has a stale cache entry for g0/w0/k3"}) {
		t.Errorf("got the offenders %q, want only kube-controller-manager's entry for g0/w0/k3", r.Offending)
	}
}
