package dataset

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// DefaultPrefix is the prefix of generated keys. It resembles the keys of a Kubernetes API server.
const DefaultPrefix = "/registry/preload/"

// Spec says what to generate.
type Spec struct {
	Keys      int    // number of keys; may be 0
	ValueSize int    // bytes per value; may be 0
	Seed      int64  // the values depend on it, the keys do not
	Prefix    string // "": DefaultPrefix
}

func (s Spec) prefix() string {
	if s.Prefix == "" {
		return DefaultPrefix
	}
	return s.Prefix
}

// Pairs generates the keys and values that Write stores, in key order. The caller may retain the slices.
func (s Spec) Pairs() iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		fresh := newValues(s.Seed, s.ValueSize)
		for n := range s.Keys {
			if !yield(fmt.Appendf(nil, "%s%010d", s.prefix(), n), fresh.next()) {
				return
			}
		}
	}
}

// Info is what a snapshot file holds.
type Info struct {
	Revision int64 // revision of the last change
	Dataset  harness.Dataset
}

const (
	// commitBytes is the approximate size of one backend transaction. The backend keeps two copies of uncommitted data in
	// memory.
	commitBytes = 16 << 20
	// overhead is the maximum storage per key, in addition to the key and its value.
	overhead = 128
)

// Write writes a snapshot file, with its SHA-256 trailer, that etcdutl can restore. The file has Spec.Keys keys in byte order,
// each with its own revision, as if one client had put them into a new cluster. It has no storage version and no members, so
// etcd 3.5 and later accept it; the restore adds both. The file is renamed into place when it is complete.
func Write(ctx context.Context, path string, spec Spec) (info Info, err error) {
	if spec.Keys < 0 || spec.ValueSize < 0 {
		return Info{}, fmt.Errorf("write dataset %s: %d keys of %d bytes: both numbers must be at least 0", path, spec.Keys, spec.ValueSize)
	}
	if err := checkFreeSpace(path, int64(spec.Keys)*int64(spec.ValueSize+len(spec.prefix())+overhead)); err != nil {
		return Info{}, fmt.Errorf("write dataset %s: %w", path, err)
	}
	err = files.ReplaceUnsynced(path, 0o600, func(draft *os.File) (err error) {
		if info, err = fill(ctx, draft.Name(), spec); err != nil {
			return err
		}
		return seal(draft.Name())
	})
	if err != nil {
		return Info{}, fmt.Errorf("write dataset %s: %w", path, err)
	}
	return info, nil
}

// checkFreeSpace returns an error if fewer than need bytes are free, because etcd's backend handles a full disk badly.
func checkFreeSpace(path string, need int64) error {
	var fs unix.Statfs_t
	if err := unix.Statfs(filepath.Dir(path), &fs); err != nil {
		return err
	}
	if free := int64(fs.Bavail * uint64(fs.Bsize)); free < need {
		return hint.Add(fmt.Errorf("the dataset needs about %d MiB, but the disk has %d MiB left", need>>20, free>>20),
			"use fewer keys or smaller values, or choose another directory with --out")
	}
	return nil
}

// quiet returns a silent logger for etcd's storage code. That code logs a fatal error when a write fails. This logger panics
// instead of exiting, so that the caller can recover.
func quiet() *zap.Logger {
	return zap.New(zapcore.NewNopCore(), zap.WithFatalHook(zapcore.WriteThenPanic))
}

func recoverAsError(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("etcd's storage backend panicked: %v", r)
	}
}

func fill(ctx context.Context, path string, spec Spec) (info Info, err error) {
	defer recoverAsError(&err)
	be := backend.New(backend.BackendConfig{
		Path: path, Logger: quiet(), MmapSize: uint64(spec.Keys)*uint64(spec.ValueSize+overhead) + 64<<20,
		// The file can be generated again, so it is not synced. Periodic commits are disabled, so that any failure occurs in this
		// goroutine.
		UnsafeNoFsync: true, BatchInterval: 24 * time.Hour, BatchLimit: 1 << 30,
	})
	defer func() { err = errors.Join(err, be.Close()) }()
	tx := be.BatchTx()
	tx.LockOutsideApply()
	for _, bucket := range schema.AllBuckets {
		tx.UnsafeCreateBucket(bucket)
	}
	tx.Unlock()
	digest := observe.NewDigest()
	info.Revision = 1 // a new store starts at 1; its first change is revision 2
	pending := 0
	for key, value := range spec.Pairs() {
		info.Revision++
		kv := &mvccpb.KeyValue{
			Key: key, Value: value,
			CreateRevision: info.Revision, ModRevision: info.Revision, Version: 1,
		}
		if err := put(tx, kv); err != nil {
			return info, err
		}
		if err := digest.Add(kv.Key, kv.Value, kv.ModRevision); err != nil {
			return info, err
		}
		pending += len(kv.Key) + len(kv.Value) + overhead
		if pending >= commitBytes {
			if err := ctx.Err(); err != nil {
				return info, err
			}
			be.ForceCommit()
			pending = 0
		}
	}
	be.ForceCommit()
	info.Dataset = digest.Sum()
	return info, nil
}

// put appends one change to the key bucket. etcd stores nothing else for a change.
func put(tx backend.BatchTx, kv *mvccpb.KeyValue) error {
	record, err := proto.Marshal(kv)
	if err != nil {
		return err
	}
	revision := mvcc.RevToBytes(mvcc.Revision{Main: kv.ModRevision}, mvcc.NewRevBytes())
	tx.LockOutsideApply()
	defer tx.Unlock()
	tx.UnsafeSeqPut(schema.Key, revision, record)
	return nil
}

// seal appends the SHA-256 of the file's content, which etcdutl expects at the end of a snapshot.
func seal(path string) (err error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return err
	}
	_, err = f.Write(sum.Sum(nil))
	return err
}

// values generates values that do not compress and do not repeat.
type values struct {
	random *rand.ChaCha8
	size   int
}

func newValues(seed int64, size int) *values {
	var key [32]byte
	for i := range 8 {
		key[i] = byte(seed >> (8 * i))
	}
	return &values{random: rand.NewChaCha8(key), size: size}
}

func (v *values) next() []byte {
	value := make([]byte, v.size)
	_, _ = v.random.Read(value) // never fails
	return value
}
