package workload

import (
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// awaitTurn waits until a writer may send, and returns false if ctx ends first.
//
// A write goes out with the last probe before it is due. That keeps the rate, and lets the requests share their packets and
// etcd's syncs, so the traffic takes less CPU time from the recovery. On average, a fault finds as many writes in flight.
func (t *Traffic) awaitTurn(ctx context.Context) bool {
	delay := t.pace.Reserve().Delay()
	now := time.Since(t.began)
	return wait.For(ctx, (now+delay).Truncate(t.cfg.ProbeEvery)-now) == nil && ctx.Err() == nil
}
