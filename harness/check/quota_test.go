package check_test

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// filled sets what members report that began with a quota of 1000 bytes.
func filled(size, quota int64) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.EtcdArgs = []string{"quota-backend-bytes=1000", "log-level=warn"}
		for i := range ev.After {
			ev.After[i].DBSize, ev.After[i].Quota = size, quota
		}
	}
}

var quotaCases = []judged{
	{check.SpaceFreed{}, "defragmented", filled(100, 1000), harness.Held},
	{check.SpaceFreed{}, "just below the quota", filled(990, 1000), harness.Violated},
	{check.SpaceFreed{}, "the quota was raised", filled(990, 2000), harness.Held},
	{check.SpaceFreed{}, "etcd 3.5, defragmented", filled(100, 0), harness.Held},
	{check.SpaceFreed{}, "etcd 3.5, as large as before", filled(990, 0), harness.Inconclusive},
	{check.SpaceFreed{}, "no sizes", nothing, harness.Inconclusive},
}
