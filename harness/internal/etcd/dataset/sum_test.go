package dataset

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

func TestSumDoesNotDependOnTheNumberOfPasses(t *testing.T) {
	g := NewWithT(t)
	db, err := bolt.Open(filepath.Join(t.TempDir(), "db"), 0o600, nil)
	g.Expect(err).NotTo(HaveOccurred())
	defer db.Close()
	tx, err := db.Begin(true)
	g.Expect(err).NotTo(HaveOccurred())
	defer tx.Rollback()
	records, err := tx.CreateBucket([]byte("key"))
	g.Expect(err).NotTo(HaveOccurred())

	random := rand.New(rand.NewPCG(1, 2))
	live := map[string]int64{}
	for revision := int64(2); revision <= 500; revision++ {
		key := fmt.Sprint(random.IntN(60))
		at := mvcc.RevToBytes(mvcc.Revision{Main: revision}, mvcc.NewRevBytes())
		live[key] = revision
		if random.IntN(4) == 0 {
			at = append(at, 't')
			delete(live, key)
		}
		record, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte(key), ModRevision: revision})
		g.Expect(errors.Join(err, records.Put(at, record))).To(Succeed())
	}
	want := observe.NewDigest()
	for _, key := range slices.Sorted(maps.Keys(live)) {
		g.Expect(want.Add([]byte(key), nil, live[key])).To(Succeed())
	}

	for _, perPass := range []int{1, 7, 30, 60, 1000} {
		g.Expect(sum(t.Context(), records, "", perPass)).To(Equal(Info{Revision: 500, Dataset: want.Sum()}), "%d keys per pass", perPass)
	}
}
