package ledger

import "github.com/cespare/xxhash/v2"

// Hash returns the xxHash64 of a value. Each write in a drill has a unique value, and checks treat equal hashes as equal
// values.
func Hash(value []byte) uint64 { return xxhash.Sum64(value) }
