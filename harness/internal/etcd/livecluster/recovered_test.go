package livecluster

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// slowKV takes this long for each write.
type slowKV struct {
	clientv3.KV
	takes time.Duration
}

func (kv slowKV) Put(ctx context.Context, _, _ string, _ ...clientv3.OpOption) (*clientv3.PutResponse, error) {
	return &clientv3.PutResponse{}, wait.For(ctx, kv.takes)
}

func TestEachWriteHasItsOwnTimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		acked, err := Recovered{}.putKeys(t.Context(), slowKV{takes: requestTimeout * 9 / 10}, "slow", 0, 20)
		if acked != 20 || err != nil {
			t.Errorf("%d of 20 slow writes were acknowledged: %v", acked, err)
		}
		acked, err = Recovered{}.putKeys(t.Context(), slowKV{takes: 2 * requestTimeout}, "held", 3, 20)
		if acked != 3 || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a write that is held up ended with %d acknowledged keys and %v", acked, err)
		}
	})
}
