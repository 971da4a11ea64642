package workload

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// key is a key as its writer knows it.
type key struct {
	name     string
	revision int64  // mod_revision, 0: absent
	version  uint64 // the version of the last value sent, so that no value is sent twice
	lost     bool   // the key's state is unknown, so it is never used again
	shared   bool   // other writers change it too
}

func (k *key) found(kvs []*mvccpb.KeyValue) {
	k.revision = 0
	if len(kvs) > 0 {
		k.revision = kvs[0].ModRevision
	}
}

// change is what a transaction does to one key.
type change struct {
	key    *key
	remove bool
}

// sharedKeys is the number of keys that all writers share. Each write is conditional on the revision that its writer last saw,
// so some writes to these keys fail.
const sharedKeys = 8

// manyKeys is how many keys a large transaction changes. etcd allows 128 operations in one.
const manyKeys = 16

// keyspace is a writer's keys in one generation.
type keyspace struct {
	prefix string
	shared []*key
	next   int    // number of the next key to be named
	live   []*key // believed to be there
	gone   []*key // believed to be absent, after having been there
}

// fewKeys is how many keys a writer keeps before it deletes any. It is small, so that a history of twenty operations
// has deletes.
const fewKeys = 2

// newKeyspace returns the keys of the writer with the given index. Each writer uses a separate range of versions for the shared
// keys, so that values stay unique.
func newKeyspace(prefix string, index int) keyspace {
	s := keyspace{prefix: fmt.Sprintf("%sw%d/", prefix, index)}
	for k := range sharedKeys {
		s.shared = append(s.shared, &key{name: fmt.Sprintf("%sshared/k%d", prefix, k), version: uint64(index+1) << 32, shared: true})
	}
	return s
}

// choose draws the next operation: about 18% creates, 45% updates, 10% deletes, 15% pairs, 10% of keys that others change
// too, and 2% large transactions, if there are keys for it.
func (s *keyspace) choose(rnd *rand.Rand) []change {
	draw := rnd.IntN(100)
	switch {
	case len(s.live) < 2:
		return []change{{key: s.fresh(rnd)}}
	case draw >= 98 && len(s.live) >= manyKeys:
		var all []change
		for _, i := range rnd.Perm(len(s.live))[:manyKeys] {
			all = append(all, change{key: s.live[i]})
		}
		return all
	case draw >= 88:
		return []change{{key: s.shared[rnd.IntN(len(s.shared))]}}
	case draw < 20 && len(s.live) < liveKeys:
		return []change{{key: s.fresh(rnd)}}
	case draw < 30 && len(s.live) > fewKeys:
		return []change{{key: s.any(rnd), remove: true}}
	case draw < 45:
		first, second := s.two(rnd)
		return []change{{key: first}, {key: second}}
	}
	return []change{{key: s.any(rnd)}}
}

// fresh returns a key to create, sometimes one that was deleted before.
func (s *keyspace) fresh(rnd *rand.Rand) *key {
	if len(s.gone) > 0 && rnd.IntN(2) == 0 {
		return s.gone[rnd.IntN(len(s.gone))]
	}
	k := &key{name: fmt.Sprintf("%sk%d", s.prefix, s.next)}
	s.next++
	return k
}

func (s *keyspace) any(rnd *rand.Rand) *key { return s.live[rnd.IntN(len(s.live))] }

func (s *keyspace) two(rnd *rand.Rand) (*key, *key) {
	i := rnd.IntN(len(s.live))
	j := rnd.IntN(len(s.live) - 1)
	if j >= i {
		j++
	}
	return s.live[i], s.live[j]
}

// settle moves the keys of a finished operation to s.live or s.gone. Up to liveKeys deleted keys are remembered for
// re-creation.
func (s *keyspace) settle(changes []change) {
	for _, ch := range changes {
		if ch.key.shared {
			ch.key.lost = false // the next write is conditional, so the outcome of this write does not matter
			continue
		}
		is := func(k *key) bool { return k == ch.key }
		s.live = slices.DeleteFunc(s.live, is)
		s.gone = slices.DeleteFunc(s.gone, is)
		switch {
		case ch.key.lost:
		case ch.key.revision != 0:
			s.live = append(s.live, ch.key)
		case ch.key.version > 0 && len(s.gone) < liveKeys:
			s.gone = append(s.gone, ch.key)
		}
	}
}
