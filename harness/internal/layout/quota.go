package layout

import (
	"fmt"

	etcdsettings "github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Quota returns the member's storage quota in bytes. It is negative if the member has none.
func (m Member) Quota() int64 {
	return etcdsettings.Quota(etcdconfig.Of(m.Flags).Get(etcdsettings.QuotaFlag))
}

// CheckQuota returns an error if a member would refuse all writes to a database of this size.
func CheckQuota(members []Member, size int64) error {
	for _, m := range members {
		if quota := m.Quota(); quota > 0 && size >= quota {
			err := fmt.Errorf("a database of %s fills etcd's quota of %s on %s", words.Bytes(size), words.Bytes(quota), m.Hostname)
			return hint.Add(err, "raise %s in the cluster's files or with --etcd-arg, or use a smaller database", etcdsettings.QuotaFlag)
		}
	}
	return nil
}
