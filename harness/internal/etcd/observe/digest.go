package observe

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Digest computes a checksum of the dataset, which is all keys that the test clients do not write. Checks compare the digest of
// the preloaded data with the digest at the end of a drill.
//
// For each key, the key's length, the key, the value's length, the value and the mod_revision are fed to two xxHash64 hashes
// with different seeds. Numbers are 8 bytes, little-endian. Keys must be added in byte order, each once. Callers omit leased
// keys, because they may expire, and a restore resets their TTL.
type Digest struct {
	low, high   *xxhash.Digest
	keys, bytes int64
	last        []byte
	newest      []byte // the key that was changed last
	newestAt    int64
}

// NewDigest returns the digest of no keys.
func NewDigest() *Digest {
	// The seeds only have to differ: together they make 128 bits.
	return &Digest{low: xxhash.NewWithSeed(1), high: xxhash.NewWithSeed(2)}
}

// Add adds one key. It returns an error unless the key sorts after the previous key.
func (d *Digest) Add(key, value []byte, modRevision int64) error {
	if d.keys > 0 && bytes.Compare(d.last, key) >= 0 {
		return fmt.Errorf("compute the dataset digest: key %q is out of order after %q", key, d.last)
	}
	d.last = append(d.last[:0], key...)
	d.number(int64(len(key)))
	d.add(key)
	d.number(int64(len(value)))
	d.add(value)
	d.number(modRevision)
	d.keys++
	d.bytes += int64(len(key) + len(value))
	if modRevision > d.newestAt {
		d.newest = append(d.newest[:0], key...)
		d.newestAt = modRevision
	}
	return nil
}

func (d *Digest) number(n int64) {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], uint64(n))
	d.add(b[:])
}

func (d *Digest) add(b []byte) {
	_, _ = d.low.Write(b) // a hash in memory cannot fail
	_, _ = d.high.Write(b)
}

// Sum returns the summary. Bytes are those of keys and values.
func (d *Digest) Sum() harness.Dataset {
	return harness.Dataset{
		Keys: d.keys, Bytes: d.bytes, Digest: fmt.Sprintf("%016x%016x", d.high.Sum64(), d.low.Sum64()),
		Newest: string(bytes.ToValidUTF8(d.newest, []byte("�"))),
	}
}
