package rehearse

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/etcd-firedrill/firedrill/reports"
)

// keyChecksumBytes is enough to tell a few prefixes apart, and too little to recover a random name from its checksum.
const keyChecksumBytes = 3

// Limits returns the limits for the report, so that the record of exercises can tell whether a later rehearsal relaxed them.
func (o Options) Limits() *reports.RehearsalLimits {
	roundedUp := func(d time.Duration) int64 { return (d + time.Millisecond - 1).Milliseconds() } // 0 would mean no limit
	limits := &reports.RehearsalLimits{
		MaxRestoreTime: roundedUp(o.RTO), MaxAge: roundedUp(o.MaxAge), MinKeys: o.MinKeys, MinRevision: o.Revision,
		Member: o.Member, Verify: o.Verify, SkipHashCheck: o.SkipHashCheck,
	}
	for _, prefix := range o.Prefixes {
		sum := sha256.Sum256([]byte(prefix))
		limits.KeyChecksums = append(limits.KeyChecksums, hex.EncodeToString(sum[:keyChecksumBytes]))
	}
	return limits
}
