package ageing

import (
	"fmt"
	"maps"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"
)

// MergeAuth gives a restored member the users and roles of another database, and enables authentication if that one has it.
func MergeAuth(memberDir, database string) error {
	return merge(memberDir, database, func(to, from *bolt.Tx) error {
		if users := from.Bucket(schema.AuthUsers.Name()); users == nil || users.Stats().KeyN == 0 {
			return copyBuckets(to, from, schema.AuthRoles)
		}
		return copyBuckets(to, from, schema.Auth, schema.AuthUsers, schema.AuthRoles)
	})
}

// MergeKeys gives a restored member the current keys and leases of another database, as if they were written after its own.
func MergeKeys(memberDir, database string) error {
	return merge(memberDir, database, func(to, from *bolt.Tx) error {
		current, err := currentKeys(from)
		if err != nil {
			return err
		}
		records := to.Bucket(schema.Key.Name())
		revision := mvcc.Revision{Main: 1}
		if newest, _ := records.Cursor().Last(); newest != nil {
			revision.Main = mvcc.BytesToRev(newest).Main
		}
		for _, key := range slices.Sorted(maps.Keys(current)) {
			revision.Main++
			kv := current[key]
			kv.CreateRevision = revision.Main
			kv.ModRevision = revision.Main
			kv.Version = 1
			if err := put(records, mvcc.RevToBytes(revision, mvcc.NewRevBytes()), kv); err != nil {
				return err
			}
		}
		return copyBuckets(to, from, schema.Lease)
	})
}

// AddAdmin gives a restored member a user with the role root. hash is the bcrypt hash of its password.
func AddAdmin(memberDir, name, hash string) error {
	user := &authpb.User{Name: []byte(name), Password: []byte(hash), Roles: []string{"root"}, Options: &authpb.UserAddOptions{}}
	return update(memberDir, []change{func(tx *bolt.Tx, _ *bolt.Bucket) error {
		users, err := tx.CreateBucketIfNotExists(schema.AuthUsers.Name())
		if err != nil {
			return err
		}
		return put(users, user.Name, user)
	}})
}

// Keys returns the current keys of a database that have no lease, in order.
func Keys(database string) (keys []string, err error) {
	err = view(database, func(tx *bolt.Tx) error {
		current, err := currentKeys(tx)
		maps.DeleteFunc(current, func(_ string, kv *mvccpb.KeyValue) bool { return kv.Lease != 0 })
		keys = slices.Sorted(maps.Keys(current))
		return err
	})
	return keys, err
}

func merge(memberDir, database string, do func(to, from *bolt.Tx) error) error {
	return view(database, func(from *bolt.Tx) error {
		return update(memberDir, []change{func(to *bolt.Tx, _ *bolt.Bucket) error { return do(to, from) }})
	})
}

func view(database string, read func(*bolt.Tx) error) error {
	db, err := bolt.Open(database, 0, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return fmt.Errorf("open %s: %w", database, err)
	}
	defer db.Close()
	return db.View(func(from *bolt.Tx) error {
		if from.Bucket(schema.Key.Name()) == nil {
			return fmt.Errorf("%s is not an etcd database", database)
		}
		return read(from)
	})
}

func copyBuckets(to, from *bolt.Tx, buckets ...backend.Bucket) error {
	for _, bucket := range buckets {
		source := from.Bucket(bucket.Name())
		if source == nil {
			continue
		}
		target, err := to.CreateBucketIfNotExists(bucket.Name())
		if err != nil {
			return err
		}
		if err := source.ForEach(target.Put); err != nil {
			return err
		}
	}
	return nil
}

// currentKeys returns the last version of each key that was not deleted.
func currentKeys(tx *bolt.Tx) (map[string]*mvccpb.KeyValue, error) {
	current := map[string]*mvccpb.KeyValue{}
	err := tx.Bucket(schema.Key.Name()).ForEach(func(revision, record []byte) error {
		kv := new(mvccpb.KeyValue)
		if err := proto.Unmarshal(record, kv); err != nil {
			return err
		}
		if mvcc.IsTombstone(revision) {
			delete(current, string(kv.Key))
		} else {
			current[string(kv.Key)] = kv
		}
		return nil
	})
	return current, err
}

func put(bucket *bolt.Bucket, key []byte, value proto.Message) error {
	record, err := proto.Marshal(value)
	if err != nil {
		return err
	}
	return bucket.Put(key, record)
}
