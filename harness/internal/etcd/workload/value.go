package workload

import (
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

// MinValueSize is the smallest value size, in bytes, at which values are unique within a run. It holds a 64-bit hash at six
// bits per character.
const MinValueSize = 11

const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

// Value returns what the version-th write of a run puts to a key: size bytes of printable text, unique in the run. It
// can be computed again from the arguments, so no values are kept in memory. If the size allows, people can read key
// and version in it.
func Value(seed int64, key string, version uint64, size int) []byte {
	state := identity(seed, key, version)
	out := make([]byte, 0, size+MinValueSize)
	out = appendLetters(out, state)
	out = append(out, " firedrill "...)
	out = append(out, key...)
	out = append(out, " version "...)
	out = strconv.AppendUint(out, version, 10)
	out = append(out, ' ')
	for rest := rand.NewPCG(state, 0); len(out) < size; {
		out = appendLetters(out, rest.Uint64())
	}
	return out[:size]
}

// identity returns a hash of the inputs that determine a value.
func identity(seed int64, key string, version uint64) uint64 {
	return ledger.Hash(fmt.Appendf(nil, "%d %d %s", seed, version, key))
}

func appendLetters(out []byte, bits uint64) []byte {
	for range MinValueSize {
		out = append(out, letters[bits&63])
		bits >>= 6
	}
	return out
}
