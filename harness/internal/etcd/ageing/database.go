package ageing

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.etcd.io/raft/v3/raftpb"
)

// change is a part of one transaction on a member's database.
type change func(tx *bolt.Tx, meta *bolt.Bucket) error

// markCompacted marks the history as compacted. etcd continues from that revision (restore in server/storage/mvcc/kvstore.go).
func markCompacted(tx *bolt.Tx, meta *bolt.Bucket) error {
	revision := mvcc.Revision{Main: Revision}
	if newest, _ := tx.Bucket(schema.Key.Name()).Cursor().Last(); newest != nil {
		revision.Main = max(revision.Main, mvcc.BytesToRev(newest).Main)
	}
	encoded := mvcc.RevToBytes(revision, mvcc.NewRevBytes())
	return errors.Join(meta.Put(schema.ScheduledCompactKeyName, encoded), meta.Put(schema.FinishedCompactKeyName, encoded))
}

// markApplied records that the database has applied the whole log. The formats are those of cindex.go and confstate.go in
// etcd's server/storage/schema.
func markApplied(members *raftpb.ConfState) change {
	return func(_ *bolt.Tx, meta *bolt.Bucket) error {
		confState, err := json.Marshal(members)
		if err != nil {
			return err
		}
		if err := meta.Put(schema.MetaConsistentIndexKeyName, binary.BigEndian.AppendUint64(nil, lastIndex)); err != nil {
			return err
		}
		if meta.Get(schema.MetaTermKeyName) == nil {
			return nil // etcd 3.4 stores neither the term nor the members here
		}
		term := binary.BigEndian.AppendUint64(nil, Term)
		return errors.Join(meta.Put(schema.MetaTermKeyName, term), meta.Put(schema.MetaConfStateName, confState))
	}
}

// update changes a member's database in one transaction. It uses bbolt, because etcd's backend exits at a failed write.
// Call it rarely, because bbolt reads every page when it opens a database without a stored freelist.
func update(memberDir string, changes []change) error {
	path := filepath.Join(memberDir, "snap", "db")
	db, err := bolt.Open(path, 0o600, &bolt.Options{Timeout: time.Second, NoFreelistSync: true})
	if err != nil {
		return fmt.Errorf("open %s: %w", path, err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		meta := tx.Bucket(schema.Meta.Name())
		if meta == nil || tx.Bucket(schema.Key.Name()) == nil {
			return errors.New("not an etcd database")
		}
		for _, apply := range changes {
			if err := apply(tx, meta); err != nil {
				return err
			}
		}
		return nil
	})
	if err := errors.Join(err, db.Close()); err != nil {
		return fmt.Errorf("update %s: %w", path, err)
	}
	return nil
}
