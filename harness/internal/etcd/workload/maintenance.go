package workload

import (
	"context"
	"time"
)

const (
	// keptRevisions is the number of revisions that a compaction keeps. That is a few seconds of typical traffic, which is
	// enough for watchers and comparisons to continue.
	keptRevisions = 1000
	// maintenanceTimeout is how long a member may take to defragment its database.
	maintenanceTimeout = 30 * time.Second
)

// runMaintenance imitates an operator's maintenance job. At each interval, it compacts the history and defragments the next
// member. Errors are ignored, because a later round tries again.
func (t *Traffic) runMaintenance(ctx context.Context) {
	tick := time.NewTicker(t.cfg.Traffic.Maintenance)
	defer tick.Stop()
	for n := 0; next(ctx, tick); n++ {
		t.maintain(n)
	}
}

func (t *Traffic) maintain(n int) {
	c := t.begin()
	defer c.release()
	t.mu.RLock()
	revision := t.tail - keptRevisions
	t.mu.RUnlock()
	ctx, cancel := context.WithTimeout(t.hard, maintenanceTimeout)
	defer cancel()
	if revision > 0 {
		_, _ = c.link.client.Compact(ctx, revision)
	}
	members := c.link.client.Endpoints()
	_, _ = c.link.client.Defragment(ctx, members[n%len(members)])
}
