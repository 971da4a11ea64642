package check

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// CachesFresh holds when every long-lived client, such as kube-apiserver, has the same data as the cluster at the end. Such a
// client either missed no change, or reloaded its cache after a compaction error or a restart.
type CachesFresh struct{ none }

// Name returns "caches-fresh".
func (CachesFresh) Name() string { return "caches-fresh" }

// Claim returns the statement that is true if the check passes.
func (CachesFresh) Claim() string { return "every long-lived client's cache matches the cluster" }

// Judge reads how each cache differed from the cluster after the traffic had ended.
func (CachesFresh) Judge(ev *harness.Evidence) harness.Result {
	struck, ok := ev.At(harness.Struck)
	if !ok || len(ev.Caches) == 0 {
		return notSeen("no long-lived client was running at the time of the fault")
	}

	var stale, wrong, unseen, fresh []string
	for i, c := range ev.Caches {
		if ev.Kubernetes == nil { // the caches are named after Kubernetes components, which did not run
			c.Name = fmt.Sprintf("client %d", i+1)
		}
		switch found := c.Compared; {
		case found == nil:
			unseen = append(unseen, fmt.Sprintf("the cache of %s was not compared with etcd: %s", c.Name, c.Error))
		case !found.Equal():
			stale = append(stale, fmt.Sprintf("of %d keys, the cache of %s is missing %d, has the wrong version of %d, "+
				"and still has %d that no longer exist%s",
				found.Keys, c.Name, found.Missing, found.Stale, found.Surplus,
				cmp.Or(describeCacheHistory(c), "; the client was never told to reload its cache")))
			for _, key := range found.Differing {
				wrong = append(wrong, c.Name+" has a stale cache entry for "+key)
			}
		case len(c.Lists) == 0 || c.Lists[0].At >= struck:
			unseen = append(unseen, c.Name+" had an empty cache before the fault")
		case found.Keys < minSamples:
			unseen = append(unseen, fmt.Sprintf("%s had only %d keys to cache, but %d are required", c.Name, found.Keys, minSamples))
		default:
			fresh = append(fresh, fmt.Sprintf("%s has all %d keys in its cache%s", c.Name, found.Keys, describeCacheHistory(c)))
		}
	}

	if len(stale) > 0 {
		return violated(wrong, "%s", strings.Join(stale, "; "))
	}
	return conclude(nil, unseen, "%s", strings.Join(fresh, "; "))
}

// describeCacheHistory describes when and why a cache last listed its keys again, and for how long it was stale.
func describeCacheHistory(c harness.CacheRecord) (text string) {
	if n := len(c.Lists); n > 1 {
		text = fmt.Sprintf("; the client reloaded its cache (%s) at %.2f s", c.Lists[n-1].Reason, c.Lists[n-1].At.Seconds())
	}
	var stale time.Duration
	for _, span := range c.Stale {
		stale += max(0, span.Until-span.Since)
	}
	if stale > 0 {
		text += fmt.Sprintf("; the cache was stale for %.2f s", stale.Seconds())
	}
	return text
}
