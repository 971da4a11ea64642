package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

const (
	readers   = 2
	readEvery = 50 * time.Millisecond
	// One in every serializableOf reads is serializable. The others are linearizable.
	serializableOf = 4
)

// recent is a ring buffer of recently changed keys, from which the readers choose.
type recent struct {
	mu   sync.Mutex
	keys [64]string
	n    int
}

func (r *recent) add(op harness.Operation) {
	if !op.Effective || op.Kind == harness.LeaseOp {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.keys[r.n%len(r.keys)] = op.Effects[0].Key
	r.n++
}

// any returns one of the keys, "" if there are none.
func (r *recent) any(rnd *rand.Rand) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.n == 0 {
		return ""
	}
	return r.keys[rnd.IntN(min(r.n, len(r.keys)))]
}

// runReader reads keys that other clients have just written, which is the only way to detect stale reads.
func (t *Traffic) runReader(ctx context.Context, index int) {
	rnd := rand.New(rand.NewPCG(uint64(t.cfg.Seed), uint64(index)))
	tick := time.NewTicker(readEvery)
	defer tick.Stop()
	for n := index; next(ctx, tick); n++ {
		if key := t.recent.any(rnd); key != "" {
			t.readKey(fmt.Sprintf("reader-%d", index), key, n%serializableOf == 0)
		}
	}
}

// readKey reads a key and records the response. Failed reads are not recorded, because they prove nothing.
func (t *Traffic) readKey(client, key string, serializable bool) {
	c := t.begin()
	defer c.release()
	var how []clientv3.OpOption
	if serializable {
		how = append(how, clientv3.WithSerializable())
	}
	ctx, cancel := t.within(c, opTimeout)
	resp, err := c.link.client.Get(ctx, key, how...)
	cancel()
	if err != nil {
		return
	}
	op := harness.Operation{Client: client, Kind: harness.ReadOp, Read: &harness.Read{Key: key, Serializable: serializable}}
	for _, kv := range resp.Kvs {
		op.Read.Found = &harness.KeyState{
			Key: key, Value: ledger.Hash(kv.Value), CreateRevision: kv.CreateRevision, ModRevision: kv.ModRevision, Version: kv.Version, Lease: kv.Lease,
		}
	}
	t.record(c, op, answer{header: resp.Header})
}
