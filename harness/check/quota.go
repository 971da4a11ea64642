package check

import (
	"cmp"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
)

// SpaceFreed holds when every member's database has room to grow. etcd compares the size of the file with the quota, free
// pages included (Available in server/storage/quota.go), so a member without an alarm can be one write away from it.
type SpaceFreed struct{ none }

// Name returns "space-freed".
func (SpaceFreed) Name() string { return "space-freed" }

// Claim returns the statement that is true if the check passes.
func (SpaceFreed) Claim() string { return "no member's database uses more than 90% of its quota" }

// Judge reads the size of each database. If a member does not report its quota, the original quota is used.
func (SpaceFreed) Judge(ev *harness.Evidence) harness.Result {
	var original, fullest int64 = harness.QuotaDefault, 0
	for _, flag := range ev.EtcdArgs {
		_, _ = fmt.Sscanf(flag, "quota-backend-bytes=%d", &original) // other flags change nothing
	}

	views, missing := finalViews(ev, ev.Hosts)
	var wrong []string
	for _, v := range views {
		quota := cmp.Or(v.Quota, original, harness.QuotaDefault)
		percent := 100 * v.DBSize / quota
		isFull := settings.IsFull(v.DBSize, quota)
		fullest = max(fullest, percent)
		switch {
		case v.DBSize == 0:
			missing = append(missing, v.Host+" did not report the size of its database")
		case isFull && v.Quota == 0:
			missing = append(missing, fmt.Sprintf("the database of %s uses %d%% of the original quota, and etcd does not report whether the quota was raised",
				v.Host, percent))
		case isFull:
			wrong = append(wrong, fmt.Sprintf("the database of %s uses %d%% of its quota", v.Host, percent))
		}
	}
	return conclude(wrong, missing, "the fullest database uses %d%% of its quota", fullest)
}

// QuotaHasRoom is a variant of SpaceFreed that applies to every recovery. It also holds if a database was already nearly full
// before the fault.
type QuotaHasRoom struct{ none }

// Name returns "quota-has-room".
func (QuotaHasRoom) Name() string { return "quota-has-room" }

// Claim returns the statement that is true if the check passes.
func (QuotaHasRoom) Claim() string {
	return SpaceFreed{}.Claim() + ", unless a database already did before the fault"
}

// Judge reads the size of each database, before and at the end.
func (QuotaHasRoom) Judge(ev *harness.Evidence) harness.Result {
	r := SpaceFreed{}.Judge(ev)
	v, wasFull := find(ev.Before, func(v harness.MemberView) bool { return settings.IsFull(v.DBSize, v.Quota) })
	if wasFull && r.Verdict == harness.Violated {
		return held("%s, but the database of %s already used %d%% before the fault", r.Detail, v.Host, 100*v.DBSize/v.Quota)
	}
	return r
}
