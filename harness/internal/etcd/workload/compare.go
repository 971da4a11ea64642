package workload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
)

const (
	// compareTimeout bounds the comparison of one cache.
	compareTimeout = 15 * time.Second
	// compareReconnectInterval is the interval at which a cache reconnects while it is behind the cluster's revision.
	compareReconnectInterval = 3 * time.Second
)

// compare compares the cache with the cluster after the traffic has stopped. A write of unknown outcome can still take effect
// during the comparison, in which case the cluster is read again.
func (c *cache) compare(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, compareTimeout)
	defer cancel()
	call := c.t.begin()
	defer call.release()
	if err := c.compareWith(ctx, call.link.client); err != nil {
		c.mu.Lock()
		c.rec.Error = err.Error()
		c.mu.Unlock()
	}
}

func (c *cache) compareWith(ctx context.Context, client *clientv3.Client) error {
	pause := time.NewTicker(progressInterval)
	defer pause.Stop()
	for {
		there, revision, err := c.t.readWithRetry(ctx, client)
		if err != nil {
			return fmt.Errorf("the cluster's keys could not be read: %w", err)
		}
		if !c.watch.awaitProgress(ctx, compareReconnectInterval, func() bool { return c.reached(revision) }) {
			return fmt.Errorf("the cache did not reach the cluster's revision %d: %s", revision, c.progress())
		}
		if c.tryCompare(there, revision) {
			return nil
		}
		if !next(ctx, pause) {
			return errors.New("the cluster's keys changed during every comparison")
		}
	}
}

// readWithRetry reads the cached key range from the cluster, retrying for up to catchUp.
func (t *Traffic) readWithRetry(ctx context.Context, client *clientv3.Client) (there versions, revision int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, catchUp)
	defer cancel()
	pause := time.NewTicker(watchRetry)
	defer pause.Stop()
	for {
		there, revision, err = t.read(ctx, client, 0)
		if err == nil || !next(ctx, pause) {
			return there, revision, err
		}
	}
}

// reached reports whether the cache has received every change up to a revision.
func (c *cache) reached(revision int64) bool {
	connected := c.watch.connected() // otherwise c.complete refers to a broken stream
	c.mu.Lock()
	defer c.mu.Unlock()
	return connected && c.met == c.asked && c.complete >= revision
}

// progress describes how far the cache has caught up, for an error message.
func (c *cache) progress() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.met < c.asked:
		return fmt.Sprintf("it needed to reload (%s) but did not", c.why)
	case c.complete == 0:
		return fmt.Sprintf("it has no watch stream, and is at revision %d", c.last)
	}
	return fmt.Sprintf("it is at revision %d, and its watch stream is known to be complete up to %d", c.last, c.complete)
}

// tryCompare compares the cache with the keys that were read from the cluster at revision, and records the result. It returns
// false without comparing if the cache is behind or ahead of that revision.
func (c *cache) tryCompare(there versions, revision int64) bool {
	at := c.t.cfg.Clock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.met < c.asked || c.complete < revision || c.heard > revision {
		return false
	}
	found := difference(c.held, there)
	found.At = at
	found.Revision = revision
	c.rec.Compared = &found
	c.endStalePeriod(at)
	return true
}

// maxDiffering is how many keys a comparison names.
const maxDiffering = 5

// difference compares the contents of a cache with the cluster's.
func difference(held, there versions) harness.CacheComparison {
	d := harness.CacheComparison{Keys: len(there), Differing: []string{}}
	for key, is := range there {
		switch has, ok := held[key]; {
		case !ok:
			d.Missing++
		case has != is:
			d.Stale++
		default:
			continue
		}
		d.Differing = append(d.Differing, key)
	}
	for key := range held {
		if _, ok := there[key]; !ok {
			d.Surplus++
			d.Differing = append(d.Differing, key)
		}
	}
	slices.Sort(d.Differing)
	d.Differing = d.Differing[:min(len(d.Differing), maxDiffering)]
	return d
}
