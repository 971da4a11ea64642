package observe

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

// progressEvery is how often Replay requests a progress notification, to find out whether it has received all events.
const progressEvery = 50 * time.Millisecond

// Replay watches the keys under a prefix from a revision on, and gives take every change up to the current one, in order of
// revision. Where etcd has compacted that revision, the replay begins after the compaction.
//
// newest is the greatest mod_revision of these keys. Progress notifications are ignored until that revision has arrived,
// because early releases of 3.5 send them to watchers that have not caught up (etcd #15237).
func Replay(ctx context.Context, t Target, prefix string, from, newest int64, take func(harness.WatchEvent) error) (rec harness.ReplayRecord, err error) {
	err = withClient([]Target{t}, func(c *clientv3.Client) error {
		present, err := currentRevision(ctx, c, t, askTimeout)
		if err != nil {
			return err
		}
		rec = harness.ReplayRecord{From: from, To: present}
		if err := replay(ctx, c, prefix, newest, &rec, take); err != nil {
			return fmt.Errorf("read the changes since revision %d from %s: %w", from, t.Host, err)
		}
		return nil
	})
	return rec, err
}

func replay(ctx context.Context, c *clientv3.Client, prefix string, newest int64, rec *harness.ReplayRecord, take func(harness.WatchEvent) error) error {
	ctx, cancel := context.WithCancelCause(clientv3.WithRequireLeader(ctx))
	defer cancel(nil)
	stalled := time.AfterFunc(stallTimeout, func() { cancel(fmt.Errorf("no change was received for %s", stallTimeout)) })
	defer stalled.Stop()
	tick := time.NewTicker(progressEvery)
	defer tick.Stop()
	changes := c.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(rec.From))
	var last int64
	for {
		// etcd reports no progress to a watcher of a future revision.
		if rec.From > rec.To {
			return fmt.Errorf("its history has no change after revision %d", rec.To)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
			if err := c.RequestProgress(ctx); err != nil {
				return err
			}
		case resp, open := <-changes:
			switch {
			case !open:
				return errors.New("the watch ended")
			case resp.CompactRevision != 0:
				// The history is complete only after the compacted revision.
				rec.From = resp.CompactRevision + 1
				changes = c.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(rec.From))
				continue
			case resp.Err() != nil:
				return resp.Err()
			}
			for _, ev := range resp.Events {
				if err := take(ChangeOf(ev)); err != nil {
					return err
				}
				last = ev.Kv.ModRevision
			}
			if len(resp.Events) > 0 {
				stalled.Reset(stallTimeout)
			} else if resp.IsProgressNotify() && resp.Header.Revision >= rec.To && max(last, rec.From-1) >= newest {
				return nil
			}
		}
	}
}

// ChangeOf returns an event of a watch as evidence keeps it.
func ChangeOf(ev *mvccpb.Event) harness.WatchEvent {
	change := harness.WatchEvent{Key: string(ev.Kv.Key), Delete: ev.Type == mvccpb.Event_DELETE, Revision: ev.Kv.ModRevision}
	if !change.Delete {
		change.Value = ledger.Hash(ev.Kv.Value)
	}
	return change
}
