package bootstrap

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
)

func TestAReducedQuotaIsLittleMoreThanTheData(t *testing.T) {
	const room = 16 << 20
	for _, data := range []int64{0, 1 << 20, 1 << 30, 8 << 30} {
		quota := quotaFor(data, room)
		if settings.IsFull(data, quota) || quota < data+room || quota > data+data/5+2*room {
			t.Errorf("%d bytes of data get a quota of %d", data, quota)
		}
	}
}
