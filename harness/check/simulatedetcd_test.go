package check_test

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// simulatedEtcd is the store of one cluster, with all its revisions.
type simulatedEtcd struct {
	id, term  uint64
	revision  int64
	first     int64 // the oldest revision that a member can be at
	compacted int64
	changes   []storedChange
}

// storedChange is the change of one key.
type storedChange struct {
	harness.WatchEvent
	lease int64
}

// get returns a key at a revision, or nil if it is absent.
func (e *simulatedEtcd) get(key string, revision int64) *harness.KeyState {
	for _, c := range slices.Backward(e.changes) {
		if c.Key != key || c.Revision > revision {
			continue
		}
		if c.Delete {
			return nil
		}
		return &harness.KeyState{Key: key, Value: c.Value, ModRevision: c.Revision, Lease: c.lease}
	}
	return nil
}

func (e *simulatedEtcd) modRevision(key string) int64 {
	if found := e.get(key, e.revision); found != nil {
		return found.ModRevision
	}
	return 0
}

// commit applies a transaction if its guards hold, and reports whether they did.
func (e *simulatedEtcd) commit(effects []harness.Effect, at time.Duration) bool {
	if slices.ContainsFunc(effects, func(f harness.Effect) bool { return f.Guarded && f.Guard != e.modRevision(f.Key) }) {
		return false
	}
	e.revision++
	for _, f := range effects {
		event := harness.WatchEvent{Key: f.Key, Delete: f.Delete, Value: f.Value, Revision: e.revision, At: at}
		e.changes = append(e.changes, storedChange{event, f.Lease})
	}
	return true
}

// acknowledge applies an operation, and gives it the response.
func (e *simulatedEtcd) acknowledge(o *harness.Operation, at time.Duration) {
	o.Effective = len(o.Effects) > 0 && e.commit(o.Effects, at)
	o.Outcome = harness.Acked
	o.Revision = e.revision
	o.ClusterID = e.id
	o.Term = e.term
}

// events returns the changes from one revision to another, both included.
func (e *simulatedEtcd) events(from, to int64) (list []harness.WatchEvent) {
	for _, c := range e.changes {
		if from <= c.Revision && c.Revision <= to {
			list = append(list, c.WatchEvent)
		}
	}
	return list
}

// dump returns the keys that exist.
func (e *simulatedEtcd) dump() map[string]*harness.KeyState {
	keys := map[string]*harness.KeyState{}
	for _, c := range e.changes {
		if found := e.get(c.Key, e.revision); found != nil {
			keys[c.Key] = found
		}
	}
	return keys
}

// leasedKeys returns the keys of a lease, in order.
func (e *simulatedEtcd) leasedKeys(lease int64) (keys []string) {
	for key, found := range e.dump() {
		if found.Lease == lease {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// copyAt returns a cluster that starts with the data of a revision. A bump also compacts, as etcdutl requires.
func (e *simulatedEtcd) copyAt(revision, bump int64) *simulatedEtcd {
	next := *e
	next.changes = slices.DeleteFunc(slices.Clone(e.changes), func(c storedChange) bool { return c.Revision > revision })
	next.revision = revision + bump
	if bump > 0 {
		next.first = next.revision
		next.compacted = next.revision
	}
	return &next
}
